package host

import (
	"bytes"
	"strings"
	"testing"
)

func TestIncompleteLoginsHaveMemoryOfTheirOwn(t *testing.T) {
	h := &host{memory: clientMemory{limit: 1 << 30}}
	h.loginBytes.Store(sharedLoginBytes)
	for size, isRefused := range map[int]bool{ownLoginBytes: false, ownLoginBytes + 1: true} {
		c := &conn{host: h, limited: true, stream: bytes.NewBuffer(framed(strings.Repeat("x", size))[:size])}
		if err := c.readLoginFrame(1 << 20); (err == errLoginMemory) != isRefused || h.memory.used.Load() != 0 || h.loginBytes.Load() != sharedLoginBytes {
			t.Errorf("%d bytes: %v; clients use %d, logins %d", size, err, h.memory.used.Load(), h.loginBytes.Load())
		}
	}
}
