//go:build plan9 && mutants

package group

import _ "broken/internal/fixedseed"
