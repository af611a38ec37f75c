"""Moves wake-ups from the outbox to the workers: dispatcher, broker, sweeper, policy and holds."""
