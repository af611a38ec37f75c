"""The System section: health, holds, the audit log and the rewind review."""
