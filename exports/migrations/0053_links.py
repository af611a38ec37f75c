"""Partners can collect their files with a link."""

import uuid
from pathlib import Path

import django.db.models.deletion
from django.db import migrations, models

import exports.models.base


class Migration(migrations.Migration):
    dependencies = [
        ("exports", "0052_stop_files"),
    ]

    operations = [
        migrations.AlterField(
            model_name="hold",
            name="cause",
            field=models.TextField(
                choices=[
                    ("Paused", "Paused"),
                    ("Frozen", "Frozen"),
                    ("Rewound", "Rewound"),
                    ("Full", "Full"),
                    ("Unreachable", "Unreachable"),
                    ("Refused", "Refused"),
                    ("Guard", "Guard"),
                    ("Sources", "Sources"),
                    ("Delayed", "Delayed"),
                    ("Collection", "Collection"),
                    ("Uncollected", "Uncollected"),
                    ("NewerData", "NewerData"),
                ],
                default="Paused",
            ),
        ),
        migrations.CreateModel(
            name="Link",
            fields=[
                ("id", models.BigAutoField(primary_key=True, serialize=False)),
                ("key", models.UUIDField(default=uuid.uuid4, unique=True)),
                ("address", models.TextField()),
                ("expires_at", models.DateTimeField()),
                (
                    "next_mail",
                    models.TextField(
                        choices=[("Offer", "Offer"), ("Reminder", "Reminder"), ("Again", "Again")], default="Offer"
                    ),
                ),
                ("mail_at", models.DateTimeField(db_default=exports.models.base.ClockTimestamp(), null=True)),
                ("mailed_at", models.DateTimeField(null=True)),
                ("problem", models.TextField(default="")),
                (
                    "job",
                    models.ForeignKey(
                        db_constraint=False,
                        db_index=False,
                        on_delete=django.db.models.deletion.DO_NOTHING,
                        related_name="+",
                        to="exports.exportjob",
                    ),
                ),
            ],
            options={
                "db_table": "links",
                "default_permissions": (),
            },
        ),
        migrations.CreateModel(
            name="LinkCode",
            fields=[
                ("id", models.BigAutoField(primary_key=True, serialize=False)),
                ("digest", models.TextField()),
                ("created_at", models.DateTimeField(db_default=exports.models.base.ClockTimestamp())),
                ("guesses", models.PositiveSmallIntegerField(default=0)),
                ("used_at", models.DateTimeField(null=True)),
                (
                    "link",
                    models.ForeignKey(
                        on_delete=django.db.models.deletion.DO_NOTHING, related_name="codes", to="exports.link"
                    ),
                ),
            ],
            options={
                "db_table": "link_codes",
                "default_permissions": (),
            },
        ),
        migrations.AddIndex(
            model_name="link",
            index=models.Index(
                condition=models.Q(("mail_at__isnull", False)), fields=["mail_at"], name="ix_x_links_due"
            ),
        ),
        migrations.AddConstraint(
            model_name="link",
            constraint=models.UniqueConstraint(fields=("job", "address"), name="uq_links_address"),
        ),
        migrations.RunSQL(Path(__file__).with_suffix(".sql").read_text(encoding="utf-8")),
    ]
