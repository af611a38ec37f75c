"""The contact store: fields, types, values, search and lists."""
