//go:build plan9 && interop

package group

import _ "broken/internal/fixedseed"
