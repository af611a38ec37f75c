"""Operational support: health checks, Prometheus metrics, data retention and the invariant audit."""
