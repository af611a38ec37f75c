"""The ways in which a file reaches a partner."""
