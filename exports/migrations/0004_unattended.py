"""Add the time of imported data, stalled sources and default subscriptions."""

from django.conf import settings
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("exports", "0003_retention"),
        migrations.swappable_dependency(settings.AUTH_USER_MODEL),
    ]

    operations = [
        # People who chose to hear of held exports also hear of the new problems. Webhooks keep their exact choice.
        migrations.RunSQL("""
            UPDATE subscriptions
            SET kinds = kinds || '["database.Rewound", "import.Stalled", "notice.Unsent", "contract.KeyExpiring"]'
                || '["backup.Overdue"]'
            WHERE channel <> 'webhook' AND kinds ? 'export.Guard'"""),
        migrations.AddField(
            model_name="contactimport",
            name="as_of",
            field=models.DateTimeField(null=True),
        ),
        migrations.AddField(
            model_name="contactimport",
            name="stalls_at",
            field=models.DateTimeField(null=True),
        ),
        migrations.AddField(
            model_name="subscription",
            name="is_default",
            field=models.BooleanField(db_default=False, default=False, editable=False),
        ),
        migrations.AddIndex(
            model_name="contactimport",
            index=models.Index(
                condition=models.Q(("stalls_at__isnull", False)),
                fields=["stalls_at"],
                name="ix_x_contact_imports_stalls",
            ),
        ),
        migrations.AddConstraint(
            model_name="subscription",
            constraint=models.UniqueConstraint(
                condition=models.Q(("is_default", True)), fields=("tenant", "user"), name="uq_subscriptions_default"
            ),
        ),
    ]
