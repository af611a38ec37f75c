"""The embedded broker: a Valkey or Redis server."""

from functools import cached_property

from config.embedded.builds import BROKER, Build, Origin, Source, choose_build, read_origin, save_origin
from config.embedded.directory import LOOPBACK, StackDirectory
from config.embedded.processes import write_private

# With noeviction, a full server rejects new messages instead of dropping stored ones.
# Without the preamble, the data is a list of commands, which both Valkey and Redis can read.
_CONFIGURATION = """\
bind {host}
requirepass {password}
dir ./
save ""
appendonly yes
appendfsync everysec
aof-use-rdb-preamble no
maxmemory-policy noeviction
"""


class Broker:
    def __init__(self, directory: StackDirectory) -> None:
        self._directory = directory
        self._root = directory.path / "broker"
        self.port = 0

    @cached_property
    def build(self) -> Build:
        """The server's programs, installed if necessary. Existing data keeps the source that made it."""
        if not self._root.exists():
            return choose_build(BROKER)
        origin = read_origin(self._directory.path, BROKER)
        if origin is None:
            origin = Origin(Source.WHEELS)  # Releases 1.0 and 1.1 had no other source.
        return choose_build(BROKER, origin)

    def start(self) -> None:
        save_origin(self._directory.path, BROKER, self.build)
        self._root.mkdir(mode=0o700, exist_ok=True)
        password = self._directory.get_password("broker")
        configuration = self._root / "valkey.conf"
        write_private(configuration, _CONFIGURATION.format(host=LOOPBACK, password=password))
        self.port = self._directory.start_server(
            "broker",
            lambda port: [self.build.program, configuration, "--port", str(port)],
            ready="Ready to accept connections",
            cwd=self._root,
        )

    def url(self) -> str:
        return f"redis://:{self._directory.get_password('broker')}@{LOOPBACK}:{self.port}/0"
