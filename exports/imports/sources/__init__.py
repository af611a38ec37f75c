"""The sources from which imports fetch their own data, on a schedule or on demand."""
