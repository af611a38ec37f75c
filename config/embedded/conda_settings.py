"""Reads how the user's conda or mamba reaches conda-forge: its mirror, proxy and certificates.

py-rattler reads none of those tools' settings.
"""

import os
from pathlib import Path
from typing import Any, NamedTuple

import yaml

CHANNEL = "conda-forge"

_FILE_NAMES = (".condarc", "condarc", "condarc.d/*.yml", "condarc.d/*.yaml", ".mambarc")
_SWITCHES = {"true": True, "yes": True, "on": True, "1": True, "false": False, "no": False, "off": False, "0": False}
_SYSTEM_CERTIFICATES = {"truststore", "<system>"}


class CondaSettings(NamedTuple):
    """The settings, in the terms of py-rattler.

    Attributes:
        channels: The URLs of conda-forge's mirrors, or else its name.
        variables: The environment variables that name the proxy and the certificates.
    """

    channels: list[str]
    variables: dict[str, str]
    verifies_tls: bool


def read_conda_settings() -> CondaSettings:
    """Return the settings. Raise ValueError if a file is invalid or missing."""
    options = _read_options()

    variables = {}
    for scheme, proxy in options.get("proxy_servers", {}).items():
        if scheme in {"http", "https"} and proxy:
            variables[f"{scheme}_proxy"] = variables[f"{scheme.upper()}_PROXY"] = proxy

    # The option is either a switch or the path of the certificates.
    ssl_verify = str(options.get("ssl_verify", True))
    certificates = os.environ.get("REQUESTS_CA_BUNDLE") or os.environ.get("CURL_CA_BUNDLE")
    if ssl_verify.lower() not in _SWITCHES.keys() | _SYSTEM_CERTIFICATES:
        certificates = ssl_verify
    if certificates:
        path = Path(certificates).expanduser()
        if not path.exists():
            raise ValueError(f"The certificates for conda-forge should be in {path}, which is missing.")
        variables["SSL_CERT_DIR" if path.is_dir() else "SSL_CERT_FILE"] = str(path)

    return CondaSettings(_list_channels(options), variables, _SWITCHES.get(ssl_verify.lower(), True))


def _list_channels(options: dict[str, Any]) -> list[str]:
    for name in ("mirrored_channels", "custom_multichannels"):
        if urls := options.get(name, {}).get(CHANNEL):
            return list(urls)
    if server := options.get("custom_channels", {}).get(CHANNEL) or options.get("channel_alias"):
        return [server.rstrip("/").removesuffix(f"/{CHANNEL}") + f"/{CHANNEL}"]
    return [CHANNEL]


def _read_options() -> dict[str, Any]:
    """Merge the files, and then the environment variables, as conda does."""
    options: dict[str, Any] = {}
    for file in _list_files():
        for name, value in _read_file(file).items():
            if isinstance(value, dict):
                options[name] = options.get(name, {}) | value
            elif value is not None:
                options[name] = value

    for name in ("channel_alias", "ssl_verify"):
        for tool in ("CONDA", "MAMBA"):
            if value := os.environ.get(f"{tool}_{name.upper()}"):
                options[name] = value
    return options


def _read_file(file: Path) -> dict[str, Any]:
    try:
        return dict(yaml.safe_load(os.path.expandvars(file.read_text(encoding="utf-8"))) or {})
    except yaml.YAMLError, TypeError, ValueError:
        # Ignoring the file would bypass the user's mirror. The parser's message could quote a password.
        raise ValueError(f"{file} is not a valid conda configuration. Correct it, and try again.") from None


def _list_files() -> list[Path]:
    """Return the files that exist, with the one that takes precedence last."""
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
