"""The feed of events, and who is told of which."""

import uuid
from urllib.parse import urlsplit

from django.conf import settings
from django.db import models
from django.db.models import Q

from exports.models.base import ClockTimestamp, unconstrained_foreign_key
from exports.states import FeedKind


class FeedEvent(models.Model):
    """Something that happened, for people and client systems to hear of; written in the transaction in which it did.

    `number` is given once that is committed, in the order of the feed. It is the event's id for everybody outside,
    is never given twice, and grows even over the restore of a backup.
    """

    id = models.BigAutoField(primary_key=True)
    tenant = unconstrained_foreign_key("exports.Tenant")
    destination = unconstrained_foreign_key("exports.Destination", null=True)
    job_id = models.UUIDField(null=True)
    kind = models.TextField()
    detail = models.TextField(null=True)
    recorded_at = models.DateTimeField(db_default=ClockTimestamp())
    number = models.BigIntegerField(null=True, unique=True)

    class Meta:
        db_table = "feed_events"
        default_permissions = ()
        indexes = (
            models.Index(fields=("tenant", "number"), name="ix_x_feed_events_tenant"),
            models.Index(fields=("id",), name="ix_x_feed_events_new", condition=Q(number=None)),
            models.Index(fields=("job_id",), name="ix_x_feed_events_job"),
        )
        constraints = (
            models.UniqueConstraint(
                fields=("job_id",), name="uq_feed_events_waiting", condition=Q(kind=FeedKind.WAITING.value)
            ),
        )

    def __str__(self) -> str:
        return f"{self.kind} {self.number}"


class Channel(models.TextChoices):
    """How a subscription is sent."""

    MAIL = "mail", "Email to me"
    WEBHOOK = "webhook", "Signed webhook"
    SLACK = "slack", "Slack"
    TEAMS = "teams", "Microsoft Teams"


class Interval(models.IntegerChoices):
    """How many seconds events are collected for after a message; the first after a while is sent at once."""

    MINUTE = 60, "Once a minute"
    HOUR = 3600, "Once an hour"
    DAY = 86_400, "Once a day"


class Subscription(models.Model):
    """Which events of a tenant a person or another system is told of.

    Events up to `cursor` have been sent; `newest` is the last one to send, so that equal means: nothing waits.
    `lease_expires_at` keeps a second sender away, and tells whether a sender may still record what it did.
    """

    tenant = models.ForeignKey("exports.Tenant", on_delete=models.PROTECT, related_name="+")
    destination = models.ForeignKey(
        "exports.Destination", on_delete=models.PROTECT, related_name="+", null=True, blank=True
    )
    kinds = models.JSONField("events", default=list)
    channel = models.TextField("send by", default=Channel.MAIL.value)
    user = models.ForeignKey(settings.AUTH_USER_MODEL, on_delete=models.PROTECT, related_name="+", null=True)
    """Who gets the mails; null for what belongs to the tenant."""
    url = models.TextField("address", blank=True)
    interval_seconds = models.PositiveIntegerField("messages, at most", default=Interval.HOUR.value)
    is_active = models.BooleanField("enabled", default=True)
    unsubscribe_key = models.UUIDField(default=uuid.uuid4, unique=True, editable=False)

    cursor = models.BigIntegerField(default=0, editable=False)
    newest = models.BigIntegerField(default=0, editable=False)
    due_at = models.DateTimeField(db_default=ClockTimestamp(), editable=False)
    lease_expires_at = models.DateTimeField(null=True, editable=False)
    failing_since = models.DateTimeField(null=True, editable=False)
    last_tries = models.JSONField(default=list, editable=False)
    """The latest first: `at`, `number` of the first event, `count`, and the `problem` if there was one."""

    class Meta:
        db_table = "subscriptions"
        verbose_name = "notification"
        default_permissions = ()  # whoever sees exports may be told of them
        constraints = (
            models.CheckConstraint(
                condition=Q(channel="mail", user__isnull=False, url="")
                | Q(user=None) & ~Q(channel="mail") & ~Q(url=""),
                name="ck_subscriptions_receiver",
            ),
        )

    def __str__(self) -> str:
        name = Channel(self.channel).name.capitalize()
        return f"{name} to {self.host}" if self.host else name

    @property
    def host(self) -> str:
        """Where it is sent. The rest of the address is kept from lists and logs: with Slack, it is the password."""
        return urlsplit(self.url).netloc.rpartition("@")[2]


class RefusedEvent(models.Model):
    """An event that a webhook's receiver did not accept: tried again by itself, so that later ones need not wait.

    Without `due_at` it is given up, until somebody sends it again.
    """

    subscription = models.ForeignKey(Subscription, on_delete=models.PROTECT, related_name="refused")
    event = models.ForeignKey(FeedEvent, on_delete=models.PROTECT, related_name="+")
    since = models.DateTimeField()
    due_at = models.DateTimeField(null=True)
    problem = models.TextField(default="")

    class Meta:
        db_table = "refused_events"
        default_permissions = ()
        constraints = (models.UniqueConstraint(fields=("subscription", "event"), name="uq_refused_events"),)

    def __str__(self) -> str:
        return f"{self.event} {self.problem}"


class SubscriptionSecret(models.Model):
    """A secret that signs webhooks, encrypted with the credential keyring; only workers may read it.

    A new one does not end the others at once: until `ends_at` a webhook is signed with each.
    """

    id = models.BigAutoField(primary_key=True)
    subscription = models.ForeignKey(Subscription, on_delete=models.PROTECT, related_name="secrets")
    ciphertext = models.BinaryField()
    created_at = models.DateTimeField(db_default=ClockTimestamp())
    ends_at = models.DateTimeField(null=True)

    class Meta:
        db_table = "subscription_secrets"
        default_permissions = ()

    def __str__(self) -> str:
        return f"secret {self.id}"
