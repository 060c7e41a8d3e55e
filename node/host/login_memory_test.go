package host

import (
	"bytes"
	"strings"
	"testing"
)

func TestIncompleteLoginsHaveMemoryOfTheirOwn(t *testing.T) {
	h := &host{memory: newMemoryPools(1 << 30)}
	h.loginBytes.Store(sharedLoginBytes)
	for size, isRefused := range map[int]bool{ownLoginBytes: false, ownLoginBytes + 1: true} {
		c := &conn{host: h, memory: connMemory{pool: &h.memory.clients}, stream: bytes.NewBuffer(framed(strings.Repeat("x", size))[:size])}
		if err := c.readLoginFrame(1 << 20); (err == errLoginMemory) != isRefused || h.memory.clients.used.Load() != 0 || h.loginBytes.Load() != sharedLoginBytes {
			t.Errorf("%d bytes: %v; clients use %d, logins %d", size, err, h.memory.clients.used.Load(), h.loginBytes.Load())
		}
	}
}
