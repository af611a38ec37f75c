"""Read queries, mainly for the console and the API. Most are limited to a tenant scope."""
