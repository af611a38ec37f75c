"""Usage: python install.py base demo ...

Installs the named sets of requirements for this interpreter, as wheels with verified hashes.

uv takes a fraction of pip's time, but does not read pip's configuration, which may name a company's index. So this
script translates that configuration, and uses pip if it cannot, or if uv fails. It needs only the standard library.
"""

import ast
import importlib.util
import os
import subprocess
import sys
from pathlib import Path

REQUIREMENTS = Path(__file__).resolve().parent
TIMEOUT_SECONDS = 1800

PIP = (sys.executable, "-m", "pip", "--disable-pip-version-check", "--no-input")
PIP_INSTALL = (*PIP, "install", "--quiet", "--no-compile", "--require-hashes")
UV_INSTALL = (sys.executable, "-m", "uv", "pip", "install", "--quiet", "--no-config", "--python", sys.executable)

UV_VARIABLES = {
    "index-url": "UV_DEFAULT_INDEX",
    "extra-index-url": "UV_INDEX",
    "find-links": "UV_FIND_LINKS",
    "constraint": "UV_CONSTRAINT",
    "trusted-host": "UV_INSECURE_HOST",
    "cert": "SSL_CERT_FILE",
    "timeout": "UV_HTTP_TIMEOUT",
    "default-timeout": "UV_HTTP_TIMEOUT",
    "retries": "UV_HTTP_RETRIES",
    "no-cache-dir": "UV_NO_CACHE",
}
"""Maps pip's options to uv's variables. Unlike arguments, variables do not show an index's password to other users."""
IRRELEVANT_OPTIONS = {
    "break-system-packages",
    "config-file",
    "disable-pip-version-check",
    "no-input",
    "progress-bar",
    "require-virtualenv",
    "root-user-action",
}


def read_pip_options() -> dict[str, str]:
    """Return the options that `pip install` takes from its files and from the environment."""
    # The option `quiet` would hide the list, and an empty list would send uv to the public index.
    environment = os.environ | {"PIP_QUIET": "0"}
    listing = subprocess.check_output([*PIP, "config", "list"], env=environment, text=True, timeout=TIMEOUT_SECONDS)
    options = {}
    for section in ("global.", "install.", ":env:."):  # Later sections take precedence.
        for line in listing.splitlines():
            if line.startswith(section):
                name, _, quoted = line.removeprefix(section).partition("=")
                if value := ast.literal_eval(quoted):
                    options[name] = value
    del options["quiet"]
    return options


def make_uv_environment(pip_options: dict[str, str]) -> dict[str, str] | None:
    """Return an environment in which uv downloads as pip would, or None if an option has no translation."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith("UV_")}
    # Like pip, look for a version in every index. The hashes rule out another package of the same name.
    environment["UV_INDEX_STRATEGY"] = "unsafe-best-match"
    # uv always verifies the pins' hashes. If it required hashes, it would reject constraints that have none.
    if "constraint" not in pip_options:
        environment["UV_REQUIRE_HASHES"] = "true"
    for name, value in pip_options.items():
        if name in IRRELEVANT_OPTIONS:
            continue
        if name not in UV_VARIABLES:
            return None
        separator = "," if name == "find-links" else " "
        environment[UV_VARIABLES[name]] = separator.join(value.split())
    return environment


def install(command: tuple[str, ...], names: list[str], environment: dict[str, str] | None = None) -> bool:
    """Run an installer, and return whether it succeeded. Each set already lists the dependencies that it needs."""
    arguments = [*command, "--no-deps", "--only-binary", ":all:"]
    for name in names:
        arguments += ["-r", f"{REQUIREMENTS.name}/{name}.txt"]
    result = subprocess.run(arguments, cwd=REQUIREMENTS.parent, env=environment, check=False, timeout=TIMEOUT_SECONDS)
    return result.returncode == 0


def install_with_uv(names: list[str]) -> bool:
    environment = make_uv_environment(read_pip_options())
    if environment is None:
        return False
    if importlib.util.find_spec("uv") is None and not install(PIP_INSTALL, ["uv"]):
        return False
    return install(UV_INSTALL, names, environment)


def main(names: list[str]) -> None:
    print("installing", *names, flush=True)
    if install_with_uv(names):
        return
    print("using pip instead of uv, which takes longer", flush=True)
    if not install(PIP_INSTALL, names):
        sys.exit("The packages could not be installed. See pip's errors above.")


if __name__ == "__main__":
    try:
        main(sys.argv[1:])
    except KeyboardInterrupt:
        print("Interrupted. The next start installs the packages again.", file=sys.stderr)
        sys.exit(130)  # The conventional status after Ctrl-C.
