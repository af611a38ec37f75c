"""The entry point of the web process, which gunicorn serves with its asyncio worker."""

import sys

from config import wsgi

# isort: split
from config.buffering import BufferingAdapter
from config.senders import identify_sender
from exports.admin.base.request_sizes import MAX_ANONYMOUS_BYTES

# While another thread renders a page, a thread waits this many seconds for the GIL after each system call. With the
# default of 5 ms, the waits of a cancellation and of the lookups ahead of it add up to seconds.
sys.setswitchinterval(0.001)

application = BufferingAdapter(wsgi.application, identify_sender, small_body_bytes=MAX_ANONYMOUS_BYTES)
