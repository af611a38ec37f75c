"""Recovery of expired attempts, partner polls, and the reconciliation and correction of outcomes."""
