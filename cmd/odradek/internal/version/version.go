// Package version reports the version of this binary.
//
//	make release --linker flag--> release --.
//	                                        +--> String
//	go build ------> build information -----'
package version

import (
	"runtime/debug"
	"strings"
)

// release is set by the linker: see deploy/release.sh and the Containerfile.
var release string

// String returns the version of a release, such as "1.2.0". For other builds it returns the version
// that Go derived from the commit, or "devel" if there is none.
func String() string {
	if release != "" {
		return release
	}
	if info, ok := debug.ReadBuildInfo(); ok && strings.HasPrefix(info.Main.Version, "v") {
		return info.Main.Version[1:]
	}
	return "devel"
}
