"""Runs Django's checks for a deployment. Unlike `manage.py check`, this connects to no database."""

import django
from django.core.management import call_command

if __name__ == "__main__":
    django.setup()
    call_command("check", deploy=True, fail_level="WARNING", databases=[])
