package harness

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"odradek/maelstrom"
)

// Net carries messages between nodes and clients.
type Net struct {
	latency Latency

	mu           sync.Mutex
	rng          *rand.Rand
	blocked      map[link]bool // messages over these links are lost
	nodes        map[string]*inbox
	clients      map[string]*Client
	lostMessages int
	messages     int
}

// link is one direction of the connection between two nodes.
type link struct{ from, to string }

func newNet(latency Latency, rng *rand.Rand) *Net {
	return &Net{
		latency: latency, rng: rng, blocked: map[link]bool{}, nodes: map[string]*inbox{}, clients: map[string]*Client{},
	}
}

// Send passes a line to the node or client that it is addressed to. It returns an error if the
// line is not a message, or if it names another sender.
func (n *Net) Send(from string, line []byte) error {
	var m maelstrom.Message
	if err := json.Unmarshal(line, &m); err != nil {
		return fmt.Errorf("%s wrote an invalid message: %w: %.200s", from, err, line)
	}
	if m.Src != from {
		return fmt.Errorf("%s wrote a message with the sender %q", from, m.Src)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if to := n.nodes[m.Dest]; to != nil {
		wait := time.Duration(0)
		if n.nodes[from] != nil {
			wait = n.latency.draw(n.rng)
			n.messages++
		}
		to.add(queuedMessage{from: from, line: line, due: time.Now().Add(wait)})
		return nil
	}
	if c := n.clients[m.Dest]; c != nil {
		c.handleReply(m.Body)
	}
	return nil
}

// passes reports whether a due message is delivered, and counts it as lost if not.
func (n *Net) passes(from, to string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.blocked[link{from, to}] {
		n.lostMessages++
		return false
	}
	return true
}

// Block makes all messages over these links be lost, and opens all other links.
func (n *Net) Block(links []link) {
	n.mu.Lock()
	defer n.mu.Unlock()
	clear(n.blocked)
	for _, l := range links {
		n.blocked[l] = true
	}
}

// messageCounts returns how many messages between nodes were sent, and how many of them were
// lost.
func (n *Net) messageCounts() (messages, lost int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.messages, n.lostMessages
}
