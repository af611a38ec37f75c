"""The contact store: fields, normalization, search, file imports and database syncs."""
