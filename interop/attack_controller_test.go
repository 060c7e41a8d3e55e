//go:build interop

package interop

import (
	"encoding/binary"
	"os"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// elections returns how often a node has become the active controller.
func (c *cluster) elections() (n int) {
	for _, s := range c.nodes {
		text, err := os.ReadFile(s.log.Name())
		must(c.t, err)
		n += strings.Count(string(text), "this node is the active controller")
	}
	return n
}

// unforwardableRequests returns requests that a broker accepts, but that are expensive to forward: one has too many
// tags once its padding is removed, and one has a timeout that ends before the response.
func unforwardableRequests() [][]byte {
	tagged, hurried := kmsg.NewPtrListPartitionReassignmentsRequest(), kmsg.NewPtrListPartitionReassignmentsRequest()
	for i := range uint32(5000) {
		tagged.UnknownTags.Set(i, nil)
	}
	padded := append(encodeRequest(tagged), make([]byte, 20<<10)...)
	binary.BigEndian.PutUint32(padded, uint32(len(padded)-4))
	hurried.TimeoutMillis = 1
	return [][]byte{padded, encodeRequest(hurried)}
}

// forwardThrough sends requests for the controller to a node. Each must get a response.
func forwardThrough(t *testing.T, s *server) {
	a := &attacker{t: t, s: s}
	defer a.close()
	conn := a.dial()
	for range 100 {
		for i, frame := range unforwardableRequests() {
			if !exchange(conn, frame) {
				t.Errorf("node %d: request %d has no response", s.id, i)
				return
			}
		}
	}
}

func TestForwardedRequestsCauseNoElection(t *testing.T) {
	c := startCluster(t, 3)
	before := c.elections()
	for _, s := range c.nodes {
		forwardThrough(t, s)
	}
	c.create("afterwards", 1, 2, 1, 2, 3)
	if got := c.elections() - before; got > 0 {
		t.Errorf("%d elections", got)
	}
	for _, s := range c.nodes {
		if tail := s.tail(); strings.Contains(tail, "closed: ") {
			t.Errorf("node %d has closed a connection:\n%s", s.id, tail)
		}
	}
}
