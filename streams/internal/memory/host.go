package memory

import "time"

// Host is a core.Host that reads the time from this function.
type Host func() time.Time

// Now implements core.Host.
func (h Host) Now() time.Time { return h() }

// Parallel implements core.Host without goroutines.
func (Host) Parallel(n int, do func(int)) {
	for i := range n {
		do(i)
	}
}
