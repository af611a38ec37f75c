"""Contracts: the versioned terms agreed with each partner."""
