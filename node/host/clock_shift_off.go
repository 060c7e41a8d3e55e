//go:build !clockshift

package host

import "time"

// clockShift is 0. Only a test build with the tag clockshift can have a wrong clock.
func clockShift() time.Duration { return 0 }
