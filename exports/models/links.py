"""The links with which a partner collects a file, and the codes that confirm who has opened one."""

import uuid
from datetime import timedelta
from typing import Final

from django.db import models

from exports.models.base import ClockTimestamp, unconstrained_foreign_key

CODE_MINUTES: Final = 15
CODE_LIFETIME: Final = timedelta(minutes=CODE_MINUTES)
"""How long a code can be entered, and how long after that a worker may start to build the file."""


class LinkMail(models.TextChoices):
    OFFER = "Offer"
    REMINDER = "Reminder"
    AGAIN = "Again"


class Link(models.Model):
    """One address's link to an export. It gives no access without a code, which is sent to that address."""

    id = models.BigAutoField(primary_key=True)
    key = models.UUIDField(unique=True, default=uuid.uuid4)
    """The secret in the link. It is stored, because a reminder repeats it."""
    job = unconstrained_foreign_key("exports.ExportJob")
    address = models.TextField()
    expires_at = models.DateTimeField()
    """The same for all of an export's links."""
    next_mail = models.TextField(choices=LinkMail, default=LinkMail.OFFER)
    mail_at = models.DateTimeField(null=True, db_default=ClockTimestamp())
    """When `next_mail` is due. None if there is none."""
    mailed_at = models.DateTimeField(null=True)
    """When the first email was sent."""
    problem = models.TextField(default="")
    """Why the latest try to send an email failed."""

    class Meta:
        db_table = "links"
        default_permissions = ()
        constraints = (models.UniqueConstraint(fields=("job", "address"), name="uq_links_address"),)
        indexes = (models.Index(fields=("mail_at",), condition=models.Q(mail_at__isnull=False), name="ix_x_links_due"),)

    def __str__(self) -> str:
        return f"Link to export {self.job_id}"

    @property
    def path(self) -> str:
        return f"/collect/{self.key}/"


class LinkCode(models.Model):
    id = models.BigAutoField(primary_key=True)
    link = models.ForeignKey(Link, models.DO_NOTHING, related_name="codes")
    digest = models.TextField()
    created_at = models.DateTimeField(db_default=ClockTimestamp())
    guesses = models.PositiveSmallIntegerField(default=0)
    """The number of wrong ones."""
    used_at = models.DateTimeField(null=True)

    class Meta:
        db_table = "link_codes"
        default_permissions = ()

    def __str__(self) -> str:
        return f"Code {self.id}"
