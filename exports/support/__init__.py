"""Small helpers that know nothing about exports, contacts or partners."""
