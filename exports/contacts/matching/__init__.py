"""Recognizes people: their names, addresses and identifiers, and the rules that link contacts to privacy requests."""
