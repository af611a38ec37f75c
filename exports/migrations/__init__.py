"""Database migrations for the exports app."""
