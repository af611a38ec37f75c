"""What all background work shares: the job runner, backlogs, cron expressions, heartbeats and the broker."""
