"""The operator console. Each subpackage is a section of the navigation; site.py registers their pages."""
