"""Settings modules: base (production), local (development), demo and test."""
