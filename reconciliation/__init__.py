"""Determines the outcomes of interrupted or uncertain exports.

This app recovers export attempts whose leases have expired, and polls partners' servers. It also lets users
resolve an unknown outcome or correct a wrong one.
"""
