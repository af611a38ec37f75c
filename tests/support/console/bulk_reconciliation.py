"""Goes through the pages that reconcile several exports."""

from pathlib import Path

from exports.models import BulkActionItem, ExportJob
from tests.support.console.pages import EXPORTS, run_bulk_actions, submit_form, text_of
from tests.support.roles import RoleClient

SOURCE = {"evidence_ref": "Pia by email"}
FOLDER_LIST = {"statement": "list", "source": "folder", **SOURCE}


def open_form(web_client: RoleClient, *jobs: ExportJob) -> str:
    return str(web_client.post(f"{EXPORTS}many/?kind=reconcile", {"job": [job.id for job in jobs]})["Location"])


def preview(web_client: RoleClient, path: str, statement: str, **values: object) -> str:
    """Enter what the partner said, and return the text of the preview."""
    sent = submit_form(web_client, f"{path}?again", statement=statement, **values, **SOURCE)
    assert sent.status_code == 302, text_of(sent)
    return text_of(web_client.get(path))


def preview_list(web_client: RoleClient, path: str, lines: str | None, source: str = "folder") -> str:
    return preview(web_client, path, "list", lines=lines, source=source)


def confirm(web_client: RoleClient, path: str) -> str:
    """Press the preview's button, and return the text of the result."""
    assert submit_form(web_client, path).status_code == 302
    run_bulk_actions()
    return text_of(web_client.get(path))


def list_folder(folder: Path) -> str:
    """Return what `ls -l` prints."""
    files = sorted(folder.glob("[!.]*"))
    lines = [f"-rw-r--r-- 1 crm crm {file.stat().st_size:5} Dec 21 06:00 {file.name}" for file in files]
    return "\n".join([f"total {4 * len(files)}", *lines])


def format_line(job: ExportJob, size: int | None = None) -> str:
    return f"{job.expected_file_name},{size or job.expected_file_bytes},{bytes(job.expected_file_sha256 or b'').hex()}"


def read_outcomes(*jobs: ExportJob) -> list[str]:
    found = dict(BulkActionItem.objects.values_list("job_id", "outcome"))
    return [str(found[job.id]) for job in jobs]
