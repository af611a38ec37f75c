"""Runs one export attempt, from receiving the wake-up message to recording the outcome.

An attempt does nothing irreversible until its delivery is authorized. The local copy of the export file is
deleted when the attempt ends.
"""
