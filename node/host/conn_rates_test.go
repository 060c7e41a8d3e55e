package host

import (
	"net/netip"
	"testing"
	"time"

	"odradek/node/env"
)

func TestAnAddressAboveItsConnectionRateIsRefused(t *testing.T) {
	limits := map[string]env.LimitConnections{
		"limit": {ByAddress: map[netip.Addr]float64{netip.MustParseAddr("127.0.0.1"): 0.001}, Window: time.Hour},
	}
	n := startNode(t, Config{}, lifecycle(func(now env.Time, ev env.Event, out *env.Outbox) {
		if _, text, ok := parseRequest(ev); ok {
			out.Emit(limits[text])
		}
		echo(now, ev, out)
	}))
	admin := n.dial(t)
	admin.roundTrip("limit")
	n.dial(t).roundTrip("limit")
	closed := make(chan error, maxDelayedCloses+1)
	for range cap(closed) { // all but one stay open until the node stops
		c := n.dial(t)
		go func() {
			_, err := c.Read(make([]byte, 1))
			closed <- err
		}()
	}
	if err := receive(t, closed); isTimeout(err) || !n.logged("connection_creation_rate") {
		t.Fatalf("no connection was refused: %v", err)
	}
	admin.roundTrip("no limit")
	if got := n.dial(t).roundTrip("accepted"); got != "accepted" || len(closed) > 0 {
		t.Fatalf("got %q; %d more connections were closed early", got, len(closed))
	}
}
