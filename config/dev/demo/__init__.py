"""The demo: a complete local deployment with fictitious data and sample exports."""
