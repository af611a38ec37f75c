"""Goes through the pages that reconcile several exports."""

from pathlib import Path
from typing import Any

from exports.models import BulkActionItem, ExportJob
from tests.support.console.pages import EXPORTS, fields_of, run_bulk_actions, submit_form, text_of
from tests.support.roles import RoleClient

SOURCE = {"evidence_ref": "Pia by email"}


def open_form(web_client: RoleClient, *jobs: ExportJob) -> str:
    return str(web_client.post(f"{EXPORTS}many/?kind=reconcile", {"job": [job.id for job in jobs]})["Location"])


def tick(answer: str, *jobs: ExportJob) -> dict[str, str]:
    """Return the form's values for "received" or "missing" in the rows of `jobs`."""
    return {f"answer-{job.id}": answer for job in jobs}


def list_names(*jobs: ExportJob) -> str:
    return "\n".join(str(job.expected_file_name) for job in jobs)


def enter(web_client: RoleClient, path: str, **values: str) -> Any:
    """Enter what the partner said, and return the preview or the refused form."""
    opened = web_client.get(f"{path}?again")
    assert opened.status_code == 200, opened.status_code
    return web_client.post(path, fields_of(opened) | SOURCE | values, follow=True)


def preview(web_client: RoleClient, path: str, **values: str) -> str:
    page = enter(web_client, path, **values)
    assert page.status_code == 200, text_of(page)
    return text_of(page)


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


def format_ls(job: ExportJob, size: int | None = None) -> str:
    size = job.expected_file_bytes if size is None else size
    return f"-rw-r--r-- 1 crm crm {size} Dec 21 06:00 {job.expected_file_name}"


def format_sha256sum(job: ExportJob) -> str:
    return f"{bytes(job.expected_file_sha256 or b'').hex()}  {job.expected_file_name}"


def read_outcomes(*jobs: ExportJob) -> list[str]:
    found = dict(BulkActionItem.objects.values_list("job_id", "outcome"))
    return [str(found[job.id]) for job in jobs]
