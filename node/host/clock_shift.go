//go:build clockshift

package host

import (
	"os"
	"strings"
	"time"
)

// clockShift returns by how much the wall clock of this process is wrong on purpose. The file that the variable
// ODRADEK_CLOCK_SHIFT names has a duration, such as -192h; a test replaces it while the node runs.
func clockShift() time.Duration {
	text, _ := os.ReadFile(os.Getenv("ODRADEK_CLOCK_SHIFT"))
	shift, _ := time.ParseDuration(strings.TrimSpace(string(text))) // 0 without a file
	return shift
}
