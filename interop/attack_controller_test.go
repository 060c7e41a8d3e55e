//go:build interop

package interop

import (
	"encoding/binary"
	"fmt"
	"net"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// elections returns how often a node has become the active controller.
func (c *cluster) elections() (n int) {
	for _, s := range c.nodes {
		text, err := os.ReadFile(s.Log)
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
		if tail := s.LogTail(); strings.Contains(tail, "closed: ") {
			t.Errorf("node %d has closed a connection:\n%s", s.id, tail)
		}
	}
}

// peakMemory returns the most memory that the process of a node has had, in MiB.
func (s *server) peakMemory() (mib int) {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", s.Pid()))
	if err != nil {
		s.t.Skip(err)
	}
	_, peak, _ := strings.Cut(string(status), "VmHWM:")
	_, err = fmt.Sscan(peak, &mib)
	must(s.t, err)
	return mib >> 10
}

// floodWithoutReading sends up to 500 MB of requests to an address, until the node stops reading them.
func floodWithoutReading(t *testing.T, addr string) {
	req := kmsg.NewPtrDeleteTopicsRequest()
	req.Version, req.TimeoutMillis = 4, 1000
	for i := range 5000 {
		req.TopicNames = append(req.TopicNames, fmt.Sprintf("%0200d", i))
	}
	conn, err := net.Dial("tcp", addr)
	must(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	frame := encodeRequest(req)
	for i := 0; i < 500 && err == nil; i++ {
		_ = conn.SetWriteDeadline(time.Now().Add(2 * time.Second))
		_, err = conn.Write(frame)
	}
}

func TestUnreadResponsesOfTheControllerHaveALimit(t *testing.T) {
	addr, controller := freeAddr(t), freeAddr(t)
	s := newServer(t, 1, addr, controller, "1@"+controller)
	s.startAndWait()
	before := s.peakMemory()
	floodWithoutReading(t, controller)
	growth := s.peakMemory() - before
	t.Logf("%d MiB more", growth)
	if growth > 150 {
		t.Error("that is too much")
	}
	s.create("afterwards", 1)
}
