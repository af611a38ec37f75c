"""Database roles, grants, provisioning, session timeouts and recovery from lost responses."""
