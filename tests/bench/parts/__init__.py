"""The benchmark's parts. Each is a module with a function `run(bench: Bench) -> Iterator[Figure]`."""

CONSOLE = "console"
"""The name of the console benchmark. It runs only on request, and builds data sets of its own."""
TITLES = {
    "plain_task": "Beside a plain task",
    "end_to_end": "The cost of a small export",
    "latency": "The time until an export starts",
    "cancel": "Cancelling",
    "idle": "An idle installation",
    "isolation": "Beside a busy neighbour",
    "contention": "Competing processes",
    "imports": "Importing",
    "build": "Building a file",
    "layouts": "Order and layouts",
    "campaigns": "Campaigns",
    "people": "Privacy requests and lists",
    "notices": "Notices to partners",
    "matching": "Matching",
    "doubts": "Doubtful matches",
    "movers": "Former details",
    "delta": "Files of changes",
    "packing": "Compressing and encrypting",
    "upload": "Uploading over SFTP",
    "bucket": "Uploading to S3",
    CONSOLE: "The console",
}
"""What each part measures, in the order in which they run.

The `build`, `people` and `delta` parts share one set of contacts, which the `imports` part deletes.
"""
ALL = tuple(TITLES)
DEFAULT = tuple(part for part in ALL if part != CONSOLE)
