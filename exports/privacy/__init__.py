"""Privacy features: suppressions, erasure, records of disclosures, and privacy notices."""
