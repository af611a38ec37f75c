"""Each transport's forms and pages, in a package that is named after its `TransportKind`.

A package defines `FORM`, a subclass of `ConnectionForm`. If syncs can fetch files that way, it defines `SYNC_FORM` too.
"""
