"""Runs one attempt at an export, from the wake-up message to the recorded outcome.

Nothing is irreversible before delivery authorization. The local file is always deleted when the attempt ends.
"""
