"""Pages for recurring exports."""
