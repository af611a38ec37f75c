"""The text of `--help`. Asking the commands themselves would load the application, which needs valid settings."""

from exports.support.program import PROGRAM, WORK_DIR, locate_page

GROUPS = {
    "Start": {
        "run": "Run an installation with embedded PostgreSQL and Redis servers",
        "demo": "Run a demo with sample data",
        "setup": "Create or upgrade the database on a server of your own",
        "serve": "Run the application's processes with servers of your own",
    },
    "Administer": {
        "backup": "Write the database and the secrets to an archive",
        "restore": "Restore an archive, and freeze all exports for review",
        "update_servers": "Update the servers that `run` has downloaded from conda-forge",
        "audit_exports": "Check the guarantees across the whole database",
        "setup_link": "Print a link that creates the first user",
        "createsuperuser": "Create an owner",
        "changepassword": "Change a user's password",
        "show_settings": "Print one process's settings, with its secrets",
        "provision_roles": "Check or repair the database's roles and grants",
        "reencrypt_credentials": "Encrypt the stored credentials with the newest key",
        "locate": "Print the path of the manual, a systemd unit or the pins",
        "version": "Print the version",
    },
    "Exports": {
        "start_export": "Start an export, and wait for its outcome",
        "cancel_export": "Cancel an export",
        "list_exports": "List exports, newest first",
        "export_recipients": "Print who was in an export's file, as CSV",
    },
    "Contacts and partners": {
        "import_contacts": "Import contacts from a file",
        "import_list": "Fill a list from a file",
        "import_objections": "Record an objection for each row of a file",
        "export_partner": "Print a partner's contract and schedules as a file",
        "apply_partner": "Propose the contract and schedules in such a file",
        "set_next_number": "Raise the number of a partner's next file",
    },
    "Background jobs, which `run` and `serve` include": {
        "dispatch_outbox": "Publish wake-ups to the broker",
        "recover": "Take over attempts whose lease has expired",
        "sweep": "Wake exports that have been queued for too long",
        "poll_partners": "Poll partners for acknowledgments",
        "clean_up": "Delete abandoned spool files and stale heartbeats",
        "remove_expired": "Delete data whose retention has ended",
    },
    "Develop": {
        "devstack": "Run only PostgreSQL, Redis and an SFTP server",
        "seed_demo": "Create the sample data that a JSON file describes",
    },
}


def format_help() -> str:
    lines = [f"Usage: {PROGRAM} COMMAND [OPTIONS]"]
    for title, commands in GROUPS.items():
        lines += ["", f"{title}:"]
        lines += [f"  {name:<23}{summary}" for name, summary in commands.items()]
    lines += [
        "",
        f"`{PROGRAM} COMMAND --help` lists a command's options. `{PROGRAM} help --commands` also lists Django's own.",
        f"Data is kept in {WORK_DIR / 'run-data'}, unless RUN_DIR names another directory.",
        f"The manual begins at {locate_page('index.md')}.",
    ]
    return "\n".join(lines) + "\n"
