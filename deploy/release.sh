#!/bin/sh
# Builds a release into DIST: an archive for each of PLATFORMS, a Debian package for each Linux
# among them, and their checksums. `make release` runs it.
set -eu
cd "$(dirname "$0")/.."

: "${DIST:=dist}" "${GO:=go}" "${MAINTAINER:=The Odradek maintainers}"
: "${PLATFORMS:=linux/amd64 linux/arm64 darwin/amd64 darwin/arm64}"
: "${NFPM:=$GO run github.com/goreleaser/nfpm/v2/cmd/nfpm@v2.48.0}"
if ! echo "${VERSION-}" | grep -Eqx '[0-9]+\.[0-9]+\.[0-9]+([-+][0-9A-Za-z.+-]+)?'; then
	echo "VERSION is '${VERSION-}'. It must have a form such as 1.2.0 or 1.2.0-rc1." >&2
	exit 1
fi
GOTOOLCHAIN=$(deploy/go_version.sh)
export VERSION MAINTAINER GOTOOLCHAIN

stage=$(mktemp -d)
trap 'rm -rf "$stage"' EXIT
mkdir -p "$DIST"

for platform in $PLATFORMS; do
	os=${platform%/*} arch=${platform#*/}
	name=odradek_${VERSION}_${os}_$arch
	echo "building $DIST/$name.tar.gz"
	CGO_ENABLED=0 GOOS=$os GOARCH=$arch $GO build -trimpath -o "$stage/$name/odradek" \
		-ldflags "-s -X odradek/cmd/odradek/internal/version.release=$VERSION" ./cmd/odradek
	cp LICENSE NOTICE README.md "$stage/$name/"
	tar -czf "$DIST/$name.tar.gz" -C "$stage" "$name"
	if [ "$os" = linux ]; then
		ARCH=$arch BINARY=$stage/$name/odradek $NFPM package --packager deb \
			--config deploy/debian/nfpm.yaml --target "$DIST/odradek_${VERSION}_$arch.deb"
	fi
done

cd "$DIST"
checksum=$(command -v sha256sum || echo shasum -a 256)
$checksum "odradek_${VERSION}"_* >"odradek_$VERSION.sha256"
