"""The demo's URLconf: the application's URLs, plus those of the guided scenarios."""

from django.contrib import admin
from django.urls import path

from config import urls
from config.dev.demo.mailbox import show_mailbox
from config.dev.demo.scenarios import start_scenario

handler400 = urls.handler400
handler403 = urls.handler403
handler404 = urls.handler404
handler500 = urls.handler500
urlpatterns = [
    path("admin/demo/mailbox/", admin.site.admin_view(show_mailbox), name="demo_mailbox"),
    path("admin/demo/<slug:name>/", admin.site.admin_view(start_scenario), name="demo_scenario"),
    *urls.urlpatterns,
]
