#!/bin/sh
# Prints the version of Go that builds the image and releases, as a value of GOTOOLCHAIN. It is
# that of the Containerfile, unless RELEASE_GO is set. go.mod names the oldest version that works.
set -eu
echo "${RELEASE_GO:-go$(sed -n 's/^FROM .*golang:\([0-9.]*\)-.*/\1/p' "$(dirname "$0")/../Containerfile")}"
