"""Usage: python -m config.embedded.conda_download SPEC DIRECTORY PREFIX.

Installs a package from conda-forge in DIRECTORY/environment, which will work once it has been moved to PREFIX.
This runs as a child process, which `installers.py` can end at any time, and which alone loads py-rattler.
"""

import asyncio
import os
import sys
from contextlib import suppress
from pathlib import Path

import rattler
from rattler.package_streaming import download_bytes
from requests.utils import select_proxy

from config.embedded.conda_settings import CondaSettings, read_conda_settings

MAX_SILENCE_SECONDS = 15


async def download(spec: str, directory: Path, prefix: Path, channel: str, settings: CondaSettings) -> None:
    url = rattler.Channel(channel).base_url
    config = _configure(url, settings)
    # The client gets no timeout, because that would limit a whole download, and so fail on a slow line.
    client = rattler.Client.from_config(config, max_retries=1)
    await _require_answer(client, url)

    # The caches are deleted with the directory, so an update never goes by an old index.
    records = await rattler.solve(
        [channel],
        [spec],
        gateway=rattler.Gateway.from_config(config, cache_dir=directory / "index", client=client),
        virtual_packages=rattler.VirtualPackage.detect(),
        channel_relations="disabled",
    )
    await rattler.install(
        records,
        directory / "environment",
        alternative_target_prefix=prefix,
        cache_dir=directory / "packages",
        client=client,
        execute_link_scripts=False,
        show_progress=False,
    )


def _configure(url: str, settings: CondaSettings) -> rattler.Config:
    """Return rattler's own configuration, with conda's added. It takes certificates only from the environment."""
    config = rattler.Config.load_from_default_locations("pixi")  # These include the files of all rattler's tools.
    if not settings.verifies_tls:
        config.set("tls-no-verify", "true")
    if settings.certificates:
        os.environ["SSL_CERT_DIR" if settings.certificates.is_dir() else "SSL_CERT_FILE"] = str(settings.certificates)
    if proxy := select_proxy(url, settings.proxies):
        os.environ.update(dict.fromkeys(("http_proxy", "https_proxy", "HTTP_PROXY", "HTTPS_PROXY"), proxy))
    return config


async def _require_answer(client: rattler.Client, url: str) -> None:
    """Fail early behind a firewall that drops packets. Any answer to this small request will do, even an error."""
    request = download_bytes(client, f"{url}notices.json")
    try:
        with suppress(RuntimeError):
            await asyncio.wait_for(request, MAX_SILENCE_SECONDS)
    except TimeoutError:
        raise TimeoutError(f"The server did not answer within {MAX_SILENCE_SECONDS} seconds.") from None


def main(spec: str, directory: str, prefix: str) -> int:
    try:
        settings = read_conda_settings()
    except ValueError as error:
        sys.stderr.write(f"{error}\n")
        return 1

    for channel in settings.channels:
        try:
            asyncio.run(download(spec, Path(directory), Path(prefix), channel, settings))
        except Exception as error:  # noqa: BLE001 - py-rattler's errors have no common base class
            sys.stderr.write(f"{error}\n")
        else:
            return 0
    return 1


if __name__ == "__main__":
    # py-rattler's threads can crash while the interpreter shuts down.
    os._exit(main(*sys.argv[1:]))
