"""The benchmark's parts. Each is a module with a function `run(bench: Bench) -> Iterator[Figure]`."""

DEFAULT = ("end_to_end", "latency", "cancel", "imports", "build", "delta", "packing", "upload")
"""The parts that run if none is named. `build` and `delta` reuse the contacts that `imports` creates."""
CONSOLE = "console"
"""This part runs only if it is named, because it takes longer than all others together."""
