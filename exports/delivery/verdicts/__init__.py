"""Pure: evidence and contract in, what they prove out. Used by workers, recovery, acknowledgments and the console."""
