"""Privacy requests, erasure, records of disclosures, and privacy notices."""
