"""The operator console. Each subpackage is a section of the navigation; site.py registers their pages."""

from django.db.models.signals import post_migrate

from exports.access import create_groups

post_migrate.connect(create_groups, dispatch_uid="exports.create_groups")
