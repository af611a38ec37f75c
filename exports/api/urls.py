"""The URL patterns under /api/v1/. Unknown paths return a JSON 404."""

from django.urls import path, re_path

from exports.api.contacts import ContactViewSet
from exports.api.destinations import DestinationViewSet
from exports.api.docs import docs_view
from exports.api.errors import not_found
from exports.api.exports import ExportViewSet
from exports.api.feed import FeedViewSet
from exports.api.imports import ImportViewSet, ObjectionFileViewSet
from exports.api.lists import ListViewSet
from exports.api.partner_files import PartnerFileViewSet
from exports.api.privacy import PrivacyRequestViewSet
from exports.api.recipients import RecipientViewSet
from exports.api.schema import SchemaView

app_name = "api"
exports = ExportViewSet.as_view
privacy_requests = PrivacyRequestViewSet.as_view
imports = ImportViewSet.as_view
lists = ListViewSet.as_view
objections = ObjectionFileViewSet.as_view
contact = ContactViewSet.as_view({"get": "retrieve", "put": "update", "patch": "change", "delete": "destroy"})
cancellation_requests = exports({"get": "list_cancellation_requests", "post": "cancel"})

# The views parse IDs, so that a malformed ID gets the same response as an unknown one.
urlpatterns = [
    path("destinations/", DestinationViewSet.as_view({"get": "list"}), name="destinations"),
    path("partner-files/", PartnerFileViewSet.as_view({"post": "apply"}), name="partner-files"),
    path("partner-files/<str:destination_id>/", PartnerFileViewSet.as_view({"get": "retrieve"}), name="partner-file"),
    path("exports/", exports({"get": "list", "post": "create"}), name="exports"),
    path("exports/<str:job_id>/", exports({"get": "retrieve"}), name="export"),
    path("exports/<str:job_id>/events/", exports({"get": "list_events"}), name="events"),
    path("exports/<str:job_id>/cancellation-requests/", cancellation_requests, name="cancellation-requests"),
    path("exports/<str:job_id>/receipt/", exports({"get": "read_receipt"}), name="receipt"),
    path("exports/<str:job_id>/recipients/", RecipientViewSet.as_view({"get": "read"}), name="recipients"),
    path("exports/<str:job_id>/send-now/", exports({"post": "send_now"}), name="send-now"),
    path("exports/<str:job_id>/terms/", exports({"post": "change_terms"}), name="terms"),
    path("exports/<str:job_id>/replacements/", exports({"post": "replace"}), name="replacements"),
    path("contacts/<path:external_id>/", contact, name="contact"),
    path("explanations/<path:external_id>/", ContactViewSet.as_view({"get": "explain"}), name="explanation"),
    path("imports/", imports({"get": "list", "post": "create"}), name="imports"),
    path("imports/<str:import_id>/", imports({"get": "retrieve"}), name="import"),
    path("imports/<str:import_id>/confirmation/", imports({"post": "confirm"}), name="import-confirmation"),
    path("imports/<str:import_id>/answer/", imports({"post": "answer"}), name="import-answer"),
    path("imports/<str:import_id>/cancellation/", imports({"post": "cancel"}), name="import-cancellation"),
    path("lists/", lists({"get": "list", "post": "create"}), name="lists"),
    path("lists/<str:list_id>/", lists({"get": "retrieve", "patch": "change", "delete": "destroy"}), name="list"),
    path("lists/<str:list_id>/imports/", lists({"get": "read_history", "post": "fill"}), name="list-imports"),
    path("lists/<str:list_id>/recipients/", lists({"post": "add_recipients"}), name="list-recipients"),
    path("objection-files/", objections({"get": "list", "post": "create"}), name="objection-files"),
    path("objection-files/<str:import_id>/", objections({"get": "retrieve"}), name="objection-file"),
    path(
        "objection-files/<str:import_id>/confirmation/",
        objections({"post": "confirm"}),
        name="objection-file-confirmation",
    ),
    path("objection-files/<str:import_id>/answer/", objections({"post": "answer"}), name="objection-file-answer"),
    path(
        "objection-files/<str:import_id>/cancellation/",
        objections({"post": "cancel"}),
        name="objection-file-cancellation",
    ),
    path("events/", FeedViewSet.as_view({"get": "read"}), name="feed"),
    path("docs/", docs_view, name="docs"),
    path("privacy-requests/", privacy_requests({"get": "list", "post": "create"}), name="privacy-requests"),
    path("privacy-requests/search/", privacy_requests({"post": "search"}), name="privacy-search"),
    path("privacy-requests/personal-data/", privacy_requests({"post": "collect"}), name="personal-data"),
    path("privacy-requests/<str:request_id>/", privacy_requests({"get": "retrieve"}), name="privacy-request"),
    path(
        "privacy-requests/<str:request_id>/decisions/", privacy_requests({"post": "decide"}), name="privacy-decisions"
    ),
    path("schema/", SchemaView.as_view(), name="schema"),
    # Without this catch-all, a missing slash would be redirected, and a POST would arrive as a GET without its body.
    re_path(r"^", not_found),
]
