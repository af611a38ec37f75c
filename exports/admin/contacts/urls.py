"""The URLs of the contact pages."""

from collections.abc import Callable

from django.urls import URLPattern, path

from exports.admin.contacts import contacts, fields, imports, lists, syncs
from exports.admin.views import View


def contact_urls(admin_view: Callable[[View], View]) -> list[URLPattern]:
    edit_sync = syncs.SyncFormView.as_view()
    routes = [
        ("contacts/", contacts.ContactListView.as_view(), "exports_contact_changelist"),
        ("contacts/<int:pk>/", contacts.ContactView.as_view(), "exports_contact_change"),
        ("fields/", fields.FieldListView.as_view(), "fields"),
        ("fields/new/", fields.FieldFormView.as_view(), "field_new"),
        ("fields/<int:pk>/", fields.FieldFormView.as_view(), "field_edit"),
        ("fields/<int:pk>/delete/", fields.DeleteFieldView.as_view(), "field_delete"),
        ("imports/", imports.ImportListView.as_view(), "imports"),
        ("imports/new/", imports.UploadView.as_view(), "import_new"),
        ("imports/<uuid:pk>/", imports.ImportView.as_view(), "import"),
        ("imports/<uuid:pk>/mapping/", imports.MappingView.as_view(), "import_mapping"),
        ("imports/objections/new/", imports.UploadObjectionsView.as_view(), "import_objections"),
        ("imports/syncs/new/", edit_sync, "sync_new"),
        ("imports/syncs/<uuid:pk>/", edit_sync, "sync_edit"),
        ("imports/syncs/<uuid:pk>/run/", syncs.RunSyncView.as_view(), "sync_run"),
        ("imports/syncs/<uuid:pk>/delete/", syncs.DeleteSyncView.as_view(), "sync_delete"),
        ("lists/", lists.ListIndexView.as_view(), "lists"),
        ("lists/new/", lists.NewListView.as_view(), "list_new"),
        ("lists/<uuid:pk>/", lists.ListView.as_view(), "list"),
        ("lists/<uuid:pk>/upload/", lists.FillListView.as_view(), "list_upload"),
        ("lists/<uuid:pk>/recipients/", lists.AddRecipientsView.as_view(), "list_recipients"),
        ("lists/<uuid:pk>/settings/", lists.ListSettingsView.as_view(), "list_settings"),
        ("lists/<uuid:pk>/delete/", lists.DeleteListView.as_view(), "list_delete"),
    ]
    return [path(route, admin_view(view), name=name) for route, view, name in routes]
