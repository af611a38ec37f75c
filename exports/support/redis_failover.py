"""Redis connections that leave a server once it has become a replica.

A managed Redis fails over by moving its address. Open connections stay on the old server, which still answers, but
rejects writes. redis-py treats that as a lost connection only under Sentinel. These classes do so without Sentinel,
so a caller that survives an outage also survives a failover.
"""

import ssl
from typing import Any

import redis
from kombu.transport import redis as kombu_redis
from redis.exceptions import MasterDownError, ReadOnlyError, ResponseError

_UNUSED_KEY = "exports:unused"


class PrimaryConnection(redis.Connection):
    def read_response(self, *args: Any, **kwargs: Any) -> Any:
        try:
            return super().read_response(*args, **kwargs)
        except ResponseError as error:
            if not _is_from_replica(error):
                raise
            self.disconnect()  # type: ignore[no-untyped-call] # The next command resolves the address again.
            raise redis.ConnectionError(f"The server is not the primary: {error}") from error


class PrimarySSLConnection(PrimaryConnection, redis.SSLConnection):
    def __init__(self, **options: Any) -> None:
        if options.get("ssl_ca_certs"):
            # Python demands extensions that private authorities often omit, such as the authority key
            # identifier. The signatures, the dates and the host name are verified without this flag too.
            options["ssl_exclude_verify_flags"] = [ssl.VERIFY_X509_STRICT]
        super().__init__(**options)


class PrimaryChannel(kombu_redis.Channel):
    connection_class = PrimaryConnection
    connection_class_ssl = PrimarySSLConnection


class PrimaryTransport(kombu_redis.Transport):
    Channel = PrimaryChannel


def _is_from_replica(error: ResponseError) -> bool:
    # A worker that is waiting for a message during the failover gets UNBLOCKED.
    return isinstance(error, ReadOnlyError | MasterDownError) or str(error).startswith("UNBLOCKED")


def read_from_primary(client: redis.Redis, command: str, key: str) -> Any:
    """Run a reading command together with a write that changes nothing, which a replica rejects.

    A caller that only reads would otherwise see the old server's copy forever, such as a queue that stays full.
    """
    with client.pipeline(transaction=False) as pipeline:
        pipeline.delete(_UNUSED_KEY)
        pipeline.execute_command(command, key)  # type: ignore[no-untyped-call]
        _deleted, result = pipeline.execute()
    return result
