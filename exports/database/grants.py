"""The table and column privileges of each database role (invariants I7 and I10).

`exports.database.grant_check` applies these privileges during provisioning and after every migration.
Only a table's owner may run TRUNCATE. Nothing is granted to PUBLIC.
"""

from exports.states import Role

Privileges = dict[str, str]
"""Maps a privilege (SELECT, INSERT, UPDATE or DELETE) to the columns on which it is granted.

Each value is either a space-separated list of column names or the constant `ALL`.
"""

ALL = ""
"""Used instead of a column list to mean all columns of a table, including columns added later."""
READ: Privileges = {"SELECT": ALL}
EDIT: Privileges = {"SELECT": ALL, "INSERT": ALL, "UPDATE": ALL, "DELETE": ALL}


def insert(columns: str) -> Privileges:
    """Return privileges that allow SELECT on all columns of a table, and INSERT on the given columns."""
    return {"SELECT": ALL, "INSERT": columns}


def update(columns: str) -> Privileges:
    """Return table privileges that allow SELECT on all columns and UPDATE only on `columns`."""
    return {"SELECT": ALL, "UPDATE": columns}


EVENT = "job_id attempt_id kind observed_by detail recorded_at outcome explanation"
WAKE_UP = "message_id kind job_id tenant_id destination_id created_at"
CONTACT = (
    "external_id originals normalized has_invalid email_hashes phone_hashes keys_digest"
    " full_name_hash family_name_hash address_hash building_hash mailbox_hash near_hashes"
    " near_address_hashes near_building_hashes initials_hash flat_hash"
    " near_phone_hashes other_email_hashes mention_hashes district_hash row_hash updated_at deleted_at"
)
CONTACT_FIELD = "key label type currency role opt_out_value opt_out_purposes holds_no_opt_out is_someone_elses"
FILE_NAME = "destination_id job_id location pattern name file_time period number"
IMPORT_STATE = (
    "sync_id target_list_id status settings size sample needs_review added changed unchanged deleted invalid skipped"
    " unreadable problems ignored_columns preview_digest detail attempt_id lease_expires_at interruptions rows_read"
    " percent notes columns risks layout is_long queued_at started_at confirmed_by finished_at resolution stalls_at"
    " stall_cause name mode file_id kept_newer kept_numbers late_opt_outs late_opt_out_numbers as_of failing_since"
    " feed_id kept_opt_outs kept_opt_out_numbers"
)
HOLD_REASON = "reason has_new_host_key is_outage"
HOLD_END = "until retry_at ended_at ended_by ended_reason released_at"
HOLD = (
    "id tenant_id destination_id job_id version cause findings manual_reason created_by created_at"
    f" {HOLD_REASON} {HOLD_END}"
)
SCHEDULE = "name column_values selection_id cron_line time_zone window_hours waits next_run_at problem"
PRIVACY_PROGRESS = (
    "is_stale mentioned_in process_at planned_at erased_at dismissed_removals lifted_by lifted_reason lifted_at"
    " purposes entered_purposes widened_at"
)
NOTICE = (
    "id request_id destination_id export_ids contact_ids account created_at due_at problem sent_to dismissed_by"
    " dismissed_reason closed_at purposes"
)
FILE_DELETION = "ciphertext deleted_at deletion_cause"
TEST_RESULT = "started_at finished_at report"
USER = "password last_login is_superuser username first_name last_name email is_staff is_active date_joined"
HEARTBEAT = insert("process_id role label started_at seen_at problem") | {"UPDATE": "role started_at seen_at problem"}
JOB_STATE = "running_in started_at succeeded_at problem last_action acted_at"
BACKGROUND_JOB = insert(f"name {JOB_STATE}") | update(JOB_STATE)

# The authentication tables of Django and django-allauth.
AUTHENTICATION_TABLES: dict[str, Privileges] = {
    # Users are deactivated, never deleted, because the history refers to them.
    "auth_user": insert(USER) | update(USER),
    "auth_user_groups": insert("user_id group_id") | {"DELETE": ALL},
    "auth_user_user_permissions": READ,
    # Only migrations change a group's permissions.
    "auth_group": READ,
    "auth_group_permissions": READ,
    "auth_permission": READ,
    "django_content_type": READ,
    "django_session": EDIT,
    "django_admin_log": insert("action_time object_id object_repr action_flag change_message content_type_id user_id"),
    "mfa_authenticator": EDIT,
    "usersessions_usersession": EDIT,
    "socialaccount_socialaccount": EDIT,
    "sign_on_issuers": insert("link_id url") | {"DELETE": ALL},
    # No tokens are stored, but unlinking an account cascades to this table.
    "socialaccount_socialtoken": {"SELECT": "id account_id", "DELETE": ALL},
    "account_emailaddress": READ,
    "socialaccount_socialapp": READ,
}

GRANTS: dict[Role, dict[str, Privileges]] = {
    Role.API: {
        "export_jobs": insert(
            "id tenant_id status version destination_id delivery_key replaces_job_id created_by"
            " replacement_reason overwrite_agreement_ref woken_at"
        )
        | update("status version destination_id woken_at stop_request_id cancellation_request_id"),
        "deliveries": insert("tenant_id delivery_key original_job_id"),
        "export_attempt_events": READ,
        "cancellation_requests": insert(
            "tenant_id id job_id requested_by reason outcome found_status found_attempt_id found_attempt_count"
            " found_delivery_authorized_at"
        ),
        "outbox": insert(WAKE_UP),
        "delta_files": update("needs_resend is_discarded"),
        "delta_rows": update("row_hash"),
        "file_names": insert(f"{FILE_NAME} is_consumed") | {"DELETE": ALL},
        "creation_requests": insert(
            "job_id tenant_id requested_by destination_id replaces_job_id selection_id not_before web_request_id"
            " name column_values counted_rows partner_deduplicates"
        ),
        # Only erasures and changes to fields update a selection.
        "selections": insert("id tenant_id rules numbers unknown_count erased_count")
        | update("rules numbers erased_count"),
        "terms_changes": insert("job_id version from_destination_id to_destination_id changed_by reason"),
        "export_rejections": READ,
        "authorized_files": READ,
        "exported_contacts": READ,
        "contact_changes": READ,
        "stored_files": update(FILE_DELETION),
        "stored_file_chunks": READ | {"DELETE": ALL},
        "downloads": insert("id file_id downloaded_by"),
        "links": READ,
        "link_codes": insert("link_id digest created_at guesses used_at") | update("guesses used_at"),
        "tenants": insert("id slug name is_active allows_self_approval")
        | update("slug name is_active allows_self_approval"),
        "memberships": insert("user_id tenant_id") | {"DELETE": ALL},
        "unconfirmed_accounts": insert("user_id invited_email invited_by_id") | {"DELETE": ALL},
        "invitations": insert("id email is_owner invited_by_id expires_at") | {"DELETE": ALL},
        "invitation_roles": insert("invitation_id group_id") | {"DELETE": ALL},
        "invitation_tenants": insert("invitation_id tenant_id") | {"DELETE": ALL},
        # The history refers to a client by name, so the name is immutable.
        "api_clients": insert("name scopes is_active") | update("scopes is_active"),
        "api_client_tenants": insert("client_id tenant_id") | {"DELETE": ALL},
        "api_tokens": insert(
            "digest prefix client_id approver_id issued_by_id request_id created_at expires_at used_at"
        )
        | {"UPDATE": "used_at", "DELETE": ALL},
        # A destination's tenant and kind are immutable, because its exports depend on them.
        "destinations": insert(
            "id tenant_id name kind is_enabled archived_at active_contract_id polled_at responses_unread_since"
            " wake_requested_at"
        )
        | update("name is_enabled archived_at active_contract_id wake_requested_at polled_at"),
        "contract_drafts": EDIT,
        "destination_contracts": insert(
            "id destination_id version terms reason created_by created_at account location place credential_id"
            " is_sequential has_reusable_name has_numbered_name is_encrypted purposes cell_fields key_field"
            " key_format sends_removals response_hours may_reject acknowledgment_completes keep_days"
            " schedules cancellation_seconds console_cancellation_seconds"
        ),
        "contract_decisions": insert(
            "contract_id decision proposed_by decided_by is_self_approved baseline reason decided_at"
        ),
        # The console stores encrypted credentials but cannot read them.
        "destination_secrets": {
            "SELECT": "id destination_id public_key created_by created_at",
            "INSERT": "id destination_id ciphertext public_key created_by created_at",
        },
        "overwrite_agreements": insert(
            "ref tenant_id destination_id agreed_by agreed_at under_contract recorded_by recorded_at"
        ),
        "connection_tests": insert(f"id contract_id requested_by requested_at {TEST_RESULT}"),
        "holds": insert(HOLD) | update(HOLD_END),
        "attempt_progress": READ,
        "export_problems": READ,
        "audit_entries": insert(
            "tenant_id actor action target_key target_name detail old_selection_id new_selection_id recorded_at"
        ),
        "database_identity": READ,
        "database_rewinds": READ,
        "rewind_scans": update("started_at finished_at"),
        "rewind_releases": insert("rewind_id job_id released_by released_at"),
        "dismissals": insert("job_id is_undone reason recorded_by recorded_at"),
        "recalls": insert("job_id request_id is_from_console is_mistake_report state closed_by closed_at")
        | update("state closed_by closed_at"),
        "duplicate_closures": insert("job_id state closed_by closed_at"),
        # Created in the console and run by the bulk worker, which uses the same role.
        "bulk_actions": insert(
            "id kind user_id requested_by chosen_by form_values reason created_at confirmed_at finished_at "
            "lease_expires_at"
        )
        | update("form_values reason confirmed_at finished_at lease_expires_at"),
        "bulk_action_items": insert("action_id job_id proposal outcome") | update("proposal outcome"),
        "schedules": insert(f"id destination_id {SCHEDULE}") | update(SCHEDULE),
        "schedule_runs": insert("schedule_id due_at outcome job_id recorded_at"),
        # A contact keeps its number, tenant and ID hash permanently (I14): deleting it leaves a tombstone.
        "contacts": insert(f"tenant_id id_hash {CONTACT}") | update(CONTACT),
        "contact_lookups": insert(ALL) | update("hashes search_terms"),
        "contact_fields": insert(f"tenant_id position {CONTACT_FIELD}") | update(CONTACT_FIELD) | {"DELETE": ALL},
        "contact_imports": insert(ALL) | update(IMPORT_STATE),
        "contact_import_chunks": insert(ALL) | {"DELETE": ALL},
        # Conditions refer to a list by name, so its name and kind are immutable.
        "lists": insert(ALL) | update("max_age_days version size filled_at") | {"DELETE": ALL},
        "list_entries": insert(ALL) | {"DELETE": ALL},
        "list_releases": insert(ALL) | {"DELETE": ALL},
        "list_matches": insert(ALL) | {"DELETE": ALL},
        # Imports run under this role, so unlike a partner's credential, it can read a sync's encrypted password.
        "database_syncs": EDIT,
        "sync_files": insert(ALL) | update("state digest is_listed is_too_old data_time time_source") | {"DELETE": ALL},
        "feeds": EDIT,
        "opt_out_reports": insert(ALL) | update("contacts invalid_contacts") | {"DELETE": ALL},
        "contact_writes": insert(ALL) | {"DELETE": ALL},
        "contact_stores": insert("tenant_id ciphertext revision hashed_revision imported_at logged_since")
        | update("revision hashed_revision imported_at logged_since"),
        "privacy_requests": insert(
            f"id tenant_id kind reference import_id line received_on created_by created_at problem finished_at"
            f" {PRIVACY_PROGRESS}"
        )
        | update(PRIVACY_PROGRESS),
        "privacy_identifiers": insert(ALL) | {"DELETE": ALL},
        "privacy_links": insert(ALL)
        | update("state first_revision last_revision excluded_at confirmed_at rejected_name basis")
        | {"DELETE": ALL},
        "privacy_notices": update("export_ids purposes due_at problem dismissed_by dismissed_reason closed_at"),
        "former_identifiers": READ,
        "process_heartbeats": HEARTBEAT,
        "background_jobs": BACKGROUND_JOB,
        # Reading the feed numbers the events that no subscription has needed yet.
        "feed_events": update("number"),
        "subscriptions": EDIT,
        "refused_events": insert("subscription_id event_id since due_at problem")
        | update("since due_at")
        | {"DELETE": ALL},
        # Write-only, like destination_secrets.
        "subscription_secrets": {
            "SELECT": "id subscription_id created_at ends_at",
            "INSERT": "subscription_id ciphertext created_at ends_at",
            "UPDATE": "ends_at",
            "DELETE": ALL,
        },
        **AUTHENTICATION_TABLES,
    },
    Role.WORKER: {
        "export_jobs": update(
            "status attempt_id attempt_count claimed_by lease_expires_at expected_file_name expected_file_bytes"
            " expected_file_sha256 delivery_authorized_at woken_at failure_reason sweep_count"
        ),
        "deliveries": READ,
        "export_attempt_events": insert(f"{EVENT} version worker_id contract_id"),
        "cancellation_requests": READ,
        "outbox": insert(WAKE_UP),
        "file_names": insert(FILE_NAME) | {"UPDATE": "is_consumed", "DELETE": ALL},
        "schedule_runs": READ,
        "creation_requests": READ,
        "selections": READ,
        "export_rejections": insert("job_id version reasons"),
        "authorized_files": insert("attempt_id job_id rows counts revision"),
        "exported_contacts": insert("part attempt_id members"),
        "stored_files": insert(ALL) | update(FILE_DELETION),
        "stored_file_chunks": {"SELECT": "file_id", "INSERT": ALL, "DELETE": ALL},
        "downloads": READ,
        "links": insert(ALL) | update("next_mail mail_at mailed_at problem"),
        "link_codes": {"SELECT": "id link_id used_at"},
        "contact_changes": READ,
        "recalls": READ,
        "dismissals": READ,
        "duplicate_closures": READ,
        "delta_files": insert("attempt_id job_id destination_id") | {"UPDATE": "is_compacted", "DELETE": ALL},
        "delta_rows": insert(ALL) | {"UPDATE": "row_hash", "DELETE": ALL},
        "tenants": READ,
        "destinations": update("wake_requested_at"),
        "destination_contracts": READ,
        "contract_decisions": READ,
        "connection_tests": READ,
        "destination_secrets": READ,
        "overwrite_agreements": READ,
        "holds": insert(HOLD) | update(f"{HOLD_END} {HOLD_REASON} findings manual_reason"),
        "attempt_progress": EDIT,
        "export_problems": insert("job_id status attempt_count error_type") | update("status attempt_count error_type"),
        "database_identity": READ,
        "database_rewinds": READ,
        "rewind_scans": READ,
        "contacts": READ,
        "contact_lookups": READ,
        "contact_fields": READ,
        "contact_stores": READ,
        "contact_imports": {
            "SELECT": "id tenant_id source sync_id target target_list_id status holds_exports finished_at stalls_at"
            " stall_cause resolution detail due_at"
        },
        "database_syncs": {"SELECT": "id tenant_id name target_list_id next_run_at is_running_list"},
        "lists": READ,
        "list_entries": READ,
        "list_matches": READ,
        "privacy_requests": update("process_at problem planned_at finished_at"),
        "privacy_identifiers": READ,
        "privacy_links": READ,
        "former_identifiers": READ,
        "privacy_notices": insert(NOTICE) | update("export_ids contact_ids purposes due_at problem sent_to closed_at"),
        # The cleanup job deletes the heartbeats of stopped processes.
        "process_heartbeats": HEARTBEAT | {"DELETE": ALL},
        "background_jobs": BACKGROUND_JOB,
        # The worker sends notifications, and checks each recipient's permissions first.
        "feed_events": insert("tenant_id destination_id job_id subject_id kind detail recorded_at number")
        | update("number"),
        "subscriptions": insert(ALL)
        | update("kinds is_active cursor newest due_at lease_expires_at failing_since recent_attempts"),
        "refused_events": EDIT,
        "reported_problems": insert("job_id kind"),
        "subscription_secrets": READ,
        "memberships": READ,
        "auth_user": {"SELECT": "id username email is_active is_superuser"},
        "unconfirmed_accounts": {"SELECT": "user_id invited_by_id"},
        "auth_user_groups": READ,
        "auth_user_user_permissions": READ,
        "auth_group": READ,
        "auth_group_permissions": READ,
        "auth_permission": READ,
        "django_content_type": READ,
        # It warns of expiring API tokens, but must not read their digests.
        "api_tokens": {"SELECT": "request_id prefix client_id created_at expires_at used_at"},
        "api_clients": {"SELECT": "id name is_active"},
        "api_client_tenants": READ,
    },
    Role.DISPATCHER: {
        "export_jobs": {"SELECT": "id tenant_id destination_id"},
        "outbox": update("published_at"),
        "process_heartbeats": HEARTBEAT,
    },
    Role.ACKNOWLEDGER: {
        "export_jobs": update("status"),
        "deliveries": READ,
        "export_attempt_events": insert(f"{EVENT} evidence_ref"),
        "tenants": READ,
        "authorized_files": READ,
        "destinations": update("polled_at responses_unread_since"),
        "destination_contracts": READ,
        "contract_decisions": READ,
        "destination_secrets": READ,
        "connection_tests": update(TEST_RESULT),
        "creation_requests": {"SELECT": "job_id web_request_id selection_id name column_values"},
        "cancellation_requests": {"SELECT": "id tenant_id recorded_at"},
        "recalls": {"SELECT": "job_id request_id state"},
        "file_names": READ,
        "schedule_runs": READ,
        "holds": insert(f"id tenant_id destination_id cause created_by created_at until {HOLD_REASON}")
        | update(f"{HOLD_END} {HOLD_REASON}"),
        "database_rewinds": READ,
        "rewind_scans": insert(ALL) | update("started_at finished_at files error"),
        "schedules": READ,
        "process_heartbeats": HEARTBEAT,
        "background_jobs": BACKGROUND_JOB,
    },
    Role.RECONCILER: {
        "export_jobs": update("status failure_reason"),
        "deliveries": READ,
        "export_attempt_events": insert(f"{EVENT} evidence_ref evidence_conclusion justification is_self_approved"),
        "cancellation_requests": READ,
        "tenants": READ,
        "authorized_files": READ,
        "destinations": update("polled_at"),
        "destination_contracts": READ,
        "overwrite_agreements": READ,
    },
    # Deletes only through exports_remove_expired and exports_prune.
    Role.RETENTION: {"background_jobs": BACKGROUND_JOB},
}
"""Maps each database role to its privileges on each table.

Sequences are not listed, because a role can use an identity column without privileges on its sequence.
"""

# Every process checks the schema when it starts.
SCHEMA_CHECK: dict[str, Privileges] = {"django_migrations": READ, "contact_stores": {"SELECT": "hashed_revision"}}
GRANTS = {role: SCHEMA_CHECK | tables for role, tables in GRANTS.items()}

GRANTS[Role.AUDITOR] = {
    **{table: READ for tables in GRANTS.values() for table in tables},
    # Tables of django-allauth that no process uses.
    "account_emailconfirmation": {"SELECT": "id created sent"},
    "socialaccount_socialtoken": {"SELECT": "id account_id"},
    # Exclude credentials and other secrets.
    "destination_secrets": {"SELECT": "id destination_id public_key created_by created_at"},
    "subscriptions": {"SELECT": "id tenant_id destination_id kinds channel user_id is_active cursor newest"},
    "subscription_secrets": {"SELECT": "id subscription_id created_at ends_at"},
    "auth_user": {"SELECT": f"id {USER.removeprefix('password ')}"},
    "contact_import_chunks": {"SELECT": "contact_import_id index"},
    "stored_files": {"SELECT": "job_id tenant_id expires_at deleted_at deletion_cause"},
    "stored_file_chunks": {"SELECT": "file_id index"},
    "links": {"SELECT": "id job_id address expires_at next_mail mail_at mailed_at problem"},
    "link_codes": {"SELECT": "id link_id created_at guesses used_at"},
    "database_syncs": {"SELECT": "id tenant_id name engine host port tls_mode mode next_run_at"},
    "contact_stores": {"SELECT": "tenant_id revision hashed_revision imported_at"},
    "django_session": {"SELECT": "expire_date"},
    "api_tokens": {"SELECT": "prefix client_id approver_id issued_by_id created_at expires_at used_at"},
    "mfa_authenticator": {"SELECT": "id user_id type created_at last_used_at"},
    "usersessions_usersession": {"SELECT": "id user_id created_at last_seen_at ip user_agent"},
    "socialaccount_socialapp": {"SELECT": "id provider provider_id name"},
}

TABLES = frozenset(GRANTS[Role.AUDITOR])
"""All tables of the application. Privileges on other tables in the same database are not managed."""
