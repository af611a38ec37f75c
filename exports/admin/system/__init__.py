"""The console's System section.

It has pages for system health, export holds, the audit log and the review that follows a database
restore or failover.
"""
