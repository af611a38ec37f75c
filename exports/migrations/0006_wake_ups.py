"""Let a tenant's partners take turns in the outbox, and notify only after a commit and only for a subscriber."""

import uuid
from pathlib import Path

from django.db import migrations, models

INDEX = """
DROP INDEX ix_x_outbox_unpublished;
CREATE INDEX ix_x_outbox_unpublished ON outbox (tenant_id, destination_id, created_at) WHERE published_at IS NULL;
"""


class Migration(migrations.Migration):
    dependencies = [("exports", "0005_file_name_search")]

    operations = [
        migrations.AddField(
            model_name="outboxmessage", name="destination_id", field=models.UUIDField(db_default=uuid.UUID(int=0))
        ),
        migrations.RunSQL(INDEX),
        migrations.RunSQL(Path(__file__).with_suffix(".sql").read_text(encoding="utf-8")),
    ]
