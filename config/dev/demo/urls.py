"""The product's URLs, plus the one that starts a demo scenario."""

from django.contrib import admin
from django.urls import path

from config import urls
from config.dev.demo.scenarios import start_scenario

handler404 = urls.handler404
handler500 = urls.handler500
urlpatterns = [
    path("admin/demo/<slug:name>/", admin.site.admin_view(start_scenario), name="demo_scenario"),
    *urls.urlpatterns,
]
