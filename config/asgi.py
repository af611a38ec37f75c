"""The entry point of the web process, which gunicorn serves with its asyncio worker."""

from config import wsgi

# isort: split
from config.buffering import BufferingAdapter
from config.senders import identify_sender
from exports.admin.base.request_sizes import MAX_ANONYMOUS_BYTES

application = BufferingAdapter(wsgi.application, identify_sender, small_body_bytes=MAX_ANONYMOUS_BYTES)
