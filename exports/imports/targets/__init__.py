"""The importer of each target: contacts, a field, a list or objections."""
