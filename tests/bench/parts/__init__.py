"""The benchmark's parts. Each is a module with a function `run(bench: Bench) -> Iterator[Figure]`."""

DEFAULT = (
    "end_to_end",
    "latency",
    "cancel",
    "idle",
    "isolation",
    "contention",
    "imports",
    "build",
    "people",
    "matching",
    "delta",
    "packing",
    "upload",
    "bucket",
)
"""The benchmark parts that run by default.

The `build`, `people` and `delta` parts share one set of contacts, which the `imports` part deletes.
"""
CONSOLE = "console"
"""The name of the console benchmark. It runs only on request, and builds data sets of its own."""
ALL = (*DEFAULT, CONSOLE)
