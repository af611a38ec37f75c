"""Passes queued exports to the workers.

The dispatcher reads wake-up messages from the outbox table and publishes them to the broker. If a
message is lost, the sweeper creates a new one. The export policy or a hold can delay an export.
"""
