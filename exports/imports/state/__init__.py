"""The status of an import, its stored file, and the holds that it causes."""
