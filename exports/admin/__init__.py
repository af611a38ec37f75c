"""The admin console for operators.

Each subpackage is one section of the navigation menu. The pages are registered in site.py.
"""
