"""Pure functions that derive the outcome of a delivery from its evidence and contract."""
