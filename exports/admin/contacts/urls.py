"""The URLs of the contact pages."""

from typing import Final

from exports.admin.contacts import contacts, feeds, fields, imports, lists, opt_outs, syncs, unanswered

CONTACT_ROUTES: Final = (
    ("contacts/", contacts.ContactListView, "exports_contact_changelist"),
    ("contacts/<int:pk>/", contacts.ContactView, "exports_contact_change"),
    ("contacts/<int:pk>/opt-outs/<int:field_id>/end/", opt_outs.EndOptOutView, "opt_out_end"),
    ("fields/", fields.FieldListView, "fields"),
    ("fields/new/", fields.AddFieldView, "field_new"),
    ("fields/<int:pk>/", fields.FieldView, "field_edit"),
    ("fields/<int:pk>/answer/", unanswered.AnswerFieldView, "field_answer"),
    ("fields/<int:pk>/narrow/", fields.NarrowOptOutView, "field_narrow"),
    ("fields/<int:pk>/delete/", fields.DeleteFieldView, "field_delete"),
    ("imports/", imports.ImportListView, "imports"),
    ("imports/new/", imports.UploadView, "import_new"),
    ("imports/<uuid:pk>/", imports.ImportView, "import"),
    ("imports/<uuid:pk>/feed/", feeds.ChooseFeedView, "import_feed"),
    ("imports/<uuid:pk>/mapping/", imports.MappingView, "import_mapping"),
    ("imports/<uuid:pk>/problem-rows/", imports.ProblemRowsView, "import_problem_rows"),
    ("imports/feeds/<uuid:pk>/", feeds.FeedView, "feed"),
    ("imports/feeds/<uuid:pk>/change/", feeds.EditFeedView, "feed_edit"),
    ("imports/feeds/<uuid:pk>/answer/", unanswered.AnswerFeedView, "feed_answer"),
    ("imports/feeds/<uuid:pk>/forget/", opt_outs.ForgetReportsView, "feed_forget"),
    ("imports/objections/new/", imports.UploadObjectionsView, "import_objections"),
    ("imports/syncs/new/", syncs.AddSyncView, "sync_new"),
    ("imports/syncs/<uuid:pk>/", syncs.SyncView, "sync_edit"),
    ("imports/syncs/<uuid:pk>/run/", syncs.RunSyncView, "sync_run"),
    ("imports/syncs/<uuid:pk>/delete/", syncs.DeleteSyncView, "sync_delete"),
    ("lists/", lists.ListIndexView, "lists"),
    ("lists/new/", lists.NewListView, "list_new"),
    ("lists/<uuid:pk>/", lists.ListView, "list"),
    ("lists/<uuid:pk>/near-matches/", lists.NearMatchesView, "list_near_matches"),
    ("lists/<uuid:pk>/released/", lists.ReleasedMatchesView, "list_released"),
    ("lists/<uuid:pk>/upload/", lists.FillListView, "list_upload"),
    ("lists/<uuid:pk>/recipients/", lists.AddRecipientsView, "list_recipients"),
    ("lists/<uuid:pk>/settings/", lists.ListSettingsView, "list_settings"),
    ("lists/<uuid:pk>/delete/", lists.DeleteListView, "list_delete"),
)
