"""Pages that list, start, cancel and replace exports."""
