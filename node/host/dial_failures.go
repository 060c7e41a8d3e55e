package host

import (
	"fmt"
	"sync"
	"time"

	"odradek/node/env"
)

// unreachableDelay is how long a node must be unreachable before that is logged: it may be starting.
const unreachableDelay = 10 * time.Second

// dialFailures logs a warning about each address to which the node cannot connect for some time. It
// may be wrong in the configuration.
type dialFailures struct {
	log   func(env.Level, string)
	delay time.Duration

	mu    sync.Mutex
	since map[string]time.Time // first failure by address; zero: it was logged
}

func (d *dialFailures) failed(address string, err error) {
	if !d.isDue(address, time.Now()) {
		return
	}
	d.log(env.Warn, fmt.Sprintf(
		"cannot connect to %s: %v. The node tries again. Check that the other node is running, and its address: "+
			"in controller.quorum.voters or controller.quorum.bootstrap.servers here, or in advertised.listeners there",
		address, err))
}

// isDue notes a failure. It returns true once, when the address has been unreachable for the delay.
func (d *dialFailures) isDue(address string, now time.Time) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	first, known := d.since[address]
	if !known {
		first = now
		d.since[address] = now
	}
	due := !first.IsZero() && now.Sub(first) >= d.delay
	if due {
		d.since[address] = time.Time{}
	}
	return due
}

func (d *dialFailures) succeeded(address string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.since, address)
}
