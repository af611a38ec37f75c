"""The operator console's pages, and the groups of the people who use them.

The site (site.py) adds the pages itself when it is made: Django makes it while this package is being imported.
"""

from django.db.models.signals import post_migrate

from exports.access import create_groups

post_migrate.connect(create_groups, dispatch_uid="exports.create_groups")
