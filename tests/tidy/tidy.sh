#!/bin/sh
# Checks what a machine can check of the architecture and the code style: who includes whom, which symbols the object
# files may ask the system for, line and function length, lints of new files. Prints each offence; last line
# `N passed, N failed`.
#   tests/tidy/tidy.sh BUILD_FOLDER [layers|sizes|writes|symbols|top|names|headers|lints]...     without a name: all
set -eu
cd "$(dirname "$0")/../.."
exec python3 -B tests/tidy/tidy.py "$@"
