"""What all transports with a server share: acknowledgments, reused names, fencing, polls, scans and overlaps.

It works on the interface in `session`. Publishing a file is left to each transport.
"""
