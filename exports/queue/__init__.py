"""Passes queued exports to the workers.

The dispatcher reads wake-up messages from the outbox table and publishes them to the broker. The
sweeper replaces lost messages. An export may have to wait because of the export policy or a hold.
"""
