"""The response that sends a stored file."""

from collections.abc import Iterator

from django.http import StreamingHttpResponse
from django.utils.http import content_disposition_header

from exports.models import ExportJob


def respond_with_file(job: ExportJob, chunks: Iterator[bytes]) -> StreamingHttpResponse:
    headers = {
        "Content-Disposition": content_disposition_header(as_attachment=True, filename=str(job.expected_file_name)),
        # Browsers discard a file that ends early.
        "Content-Length": job.expected_file_bytes,
    }
    return StreamingHttpResponse(chunks, content_type="application/octet-stream", headers=headers)
