"""The entry point of the web process, which gunicorn serves with its asyncio worker."""

from config import wsgi
from config.buffering import BufferingAdapter
from exports.admin.request_sizes import MAX_ANONYMOUS_BYTES

application = BufferingAdapter(wsgi.application, small_body_bytes=MAX_ANONYMOUS_BYTES)
