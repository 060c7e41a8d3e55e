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
		c := &conn{host: h, memory: connMemory{pool: &h.memory.clients}}
		c.stream = bytes.NewBuffer(framed(strings.Repeat("x", size))[:size])
		err := c.readLoginFrame(1 << 20)
		clients, logins := h.memory.clients.used.Load(), h.loginBytes.Load()
		if (err == errLoginMemory) != isRefused || clients != 0 || logins != sharedLoginBytes {
			t.Errorf("%d bytes: %v; clients use %d, logins %d", size, err, clients, logins)
		}
	}
}
