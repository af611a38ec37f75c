#!/bin/sh
# Usage: install.sh base demo ...
# Creates .venv and installs the named sets of requirements, as wheels with verified hashes.
# BASE_PYTHON selects the interpreter for a new .venv. The default is the newest supported version on PATH.
set -eu
cd "$(dirname "$0")/.."

is_supported() {
    "$1" -c 'import sys, venv, ensurepip; sys.exit(not (3, 11) <= sys.version_info < (3, 15))' 2>/dev/null
}

find_python() {
    for name in ${BASE_PYTHON:-python3.14 python3.13 python3.12 python3.11 python3}; do
        if is_supported "$name"; then
            command -v "$name"
            return
        fi
    done
    echo "Python 3.11 to 3.14 with the venv module is required. Install it, or set BASE_PYTHON to its path." >&2
    return 1
}

if ! .venv/bin/python -m pip --version >/dev/null 2>&1; then
    python=$(find_python)
    echo "creating .venv with $("$python" --version) ($python)"
    rm -rf .venv
    "$python" -m venv .venv
fi

run_pip() {
    .venv/bin/python -m pip install --disable-pip-version-check --no-input --progress-bar off \
        --no-compile --only-binary :all: --require-hashes "$@" 2>&1
    echo "pip exited with $?"
}

# Print a dot for each package, and pip's errors if it fails.
show_progress() {
    awk '
        /^pip exited with / { code = $4; next }
        /^Collecting / { printf "."; fflush() }
        /^ERROR|^WARNING|rror: / { errors = errors substr($0, 1, 500) "\n" }
        END { print ""; if (code != 0) { printf "%s", errors; exit 1 } }
    '
}

printf 'installing %s ' "$*"
for name in "$@"; do
    set -- "$@" -r "requirements/$name.txt"
    shift
done
run_pip "$@" | show_progress || {
    echo "The packages could not be installed. See pip's errors above." >&2
    exit 1
}
