"""Reads how the user's conda or mamba reaches conda-forge: its mirror, proxy and certificates.

py-rattler reads none of those tools' settings.
"""

import os
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

import yaml

CHANNEL = "conda-forge"

_FILE_NAMES = (".condarc", "condarc", "condarc.d/*.yml", "condarc.d/*.yaml", ".mambarc")
_SWITCHES = {"true": True, "yes": True, "on": True, "1": True, "false": False, "no": False, "off": False, "0": False}
_SYSTEM_CERTIFICATES = {"truststore", "<system>"}


class CondaSettings(NamedTuple):
    """The settings that concern a download from conda-forge.

    Attributes:
        channels: The URLs of conda-forge's mirrors, or else its name.
        proxies: The URL of a proxy for each scheme or host, as the library `requests` takes them.
        certificates: A file or directory with the trusted authorities, unless they are the system's.
    """

    channels: list[str]
    proxies: dict[str, str]
    certificates: Path | None
    verifies_tls: bool


def read_conda_settings() -> CondaSettings:
    """Return the settings. Raise ValueError if a file is invalid or missing."""
    channels = [CHANNEL]
    proxies: dict[str, str] = {}
    ssl_verify = "true"
    for options in _list_options():
        channels = _list_mirrors(options) or channels
        proxies |= options.get("proxy_servers", {})
        ssl_verify = str(options.get("ssl_verify", ssl_verify))

    return CondaSettings(channels, proxies, _find_certificates(ssl_verify), _SWITCHES.get(ssl_verify.lower(), True))


def _list_mirrors(options: dict[str, Any]) -> list[str]:
    for name in ("mirrored_channels", "custom_multichannels"):
        if urls := options.get(name, {}).get(CHANNEL):
            return list(urls)
    if server := options.get("custom_channels", {}).get(CHANNEL) or options.get("channel_alias"):
        return [server.rstrip("/").removesuffix(f"/{CHANNEL}") + f"/{CHANNEL}"]
    return []


def _find_certificates(ssl_verify: str) -> Path | None:
    """Return the certificates' path. The option `ssl_verify` is either that or a switch."""
    name = os.environ.get("REQUESTS_CA_BUNDLE") or os.environ.get("CURL_CA_BUNDLE")
    if ssl_verify.lower() not in _SWITCHES.keys() | _SYSTEM_CERTIFICATES:
        name = ssl_verify
    if not name:
        return None
    path = Path(name).expanduser()
    if not path.exists():
        raise ValueError(f"The certificates for conda-forge should be in {path}, which is missing.")
    return path


def _list_options() -> Iterator[dict[str, Any]]:
    """Yield the options of each file, and then those of the environment. Later ones take precedence."""
    for file in _list_files():
        yield {name: value for name, value in _read_file(file).items() if value is not None}
    for tool in ("CONDA", "MAMBA"):
        for name in ("channel_alias", "ssl_verify"):
            if value := os.environ.get(f"{tool}_{name.upper()}"):
                yield {name: value}


def _read_file(file: Path) -> dict[str, Any]:
    try:
        return dict(yaml.safe_load(os.path.expandvars(file.read_text(encoding="utf-8"))) or {})
    except yaml.YAMLError, TypeError, ValueError:
        # Ignoring the file would bypass the user's mirror. The parser's message could quote a password.
        raise ValueError(f"{file} is not a valid conda configuration. Correct it, and try again.") from None


def _list_files() -> list[Path]:
    """Return the files that exist, from the most general to the most specific."""
    home = Path(os.path.expanduser("~"))  # noqa: PTH111 - Path.home() fails for a user without a home
    configuration = Path(os.environ.get("XDG_CONFIG_HOME") or home / ".config")

    directories = [Path("/etc/conda"), Path("/var/lib/conda")]
    if conda := os.environ.get("CONDA_EXE"):
        directories.append(Path(conda).parent.parent)
    directories += _read_paths("CONDA_ROOT", "MAMBA_ROOT_PREFIX")
    directories += [configuration / "conda", configuration / "mamba", home / ".conda", home / ".mamba", home]
    directories += _read_paths("CONDA_PREFIX")

    files = []
    for directory in directories:
        for pattern in _FILE_NAMES:
            files += sorted(directory.glob(pattern))
    files += _read_paths("CONDARC", "MAMBARC")
    return [file for file in files if file.is_file()]


def _read_paths(*variables: str) -> list[Path]:
    return [Path(os.environ[name]) for name in variables if os.environ.get(name)]
