#!/bin/sh
# Usage: install.sh base demo ...
# Creates .venv and installs the named sets of requirements, as wheels with verified hashes.
# BASE_PYTHON selects the interpreter for a new .venv. The default is the first that find_python finds on PATH.
set -eu
cd "$(dirname "$0")/.."

is_supported() {
    "$1" -c 'import sys; sys.exit(sys.version_info < (3, 15))' 2>/dev/null
}

find_python() {
    for name in ${BASE_PYTHON:-python3.15 python3}; do
        if is_supported "$name" && "$name" -c 'import venv, ensurepip' 2>/dev/null; then
            command -v "$name"
            return
        fi
    done
    echo "Python 3.15 with the venv module is required. Install it, or set BASE_PYTHON to its path." >&2
    echo "One way to get it: install uv (https://docs.astral.sh/uv/), and run 'uv python install 3.15'." >&2
    return 1
}

# An interrupted installer leaves incomplete packages, which its next run would take for installed.
if [ -e .venv/.installing ] && [ ! -e .venv/.has-demo ]; then
    rm -rf .venv # It was never usable, so nothing runs from it.
fi

if ! is_supported .venv/bin/python || ! .venv/bin/python -c 'import pip' 2>/dev/null; then
    python=$(find_python)
    echo "creating .venv with $("$python" --version) ($python)"
    rm -rf .venv
    "$python" -m venv .venv
fi

if [ -e .venv/.installing ]; then
    # shellcheck disable=SC2046 # one argument per set
    PIP_IGNORE_INSTALLED=1 .venv/bin/python requirements/install.py $(cat .venv/.installing)
fi

echo "$@" >.venv/.installing
status=0
.venv/bin/python requirements/install.py "$@" || status=$?
if [ "$status" -lt 128 ]; then # Higher statuses mean a signal.
    rm .venv/.installing
fi
exit "$status"
