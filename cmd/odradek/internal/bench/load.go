package bench

import (
	"errors"
	"time"

	"odradek/cmd/odradek/internal/cluster"
	"odradek/node/host/security"
	"odradek/node/record"
)

// Load describes the load on a topic.
type Load struct {
	Topic       *cluster.Topic
	Security    security.Client // of raw connections
	Connections int
	InFlight    int // maximum number of unanswered requests per connection

	Acks       int16
	Codec      record.Codec
	BatchSize  int // in bytes before compression; 0 for franz-go's default
	RecordSize int // size of a value in bytes

	Rate     float64       // batches (raw) or records (franz) per second over all connections; 0 for no limit
	Warmup   time.Duration // time before the measurement
	Duration time.Duration // of the measurement; 0: until Bytes are sent
	Bytes    int64         // total size of the batches to send; 0 for no limit
	Timeout  time.Duration // for one response

	Verify bool // check the CRC of fetched batches
}

// Check returns an error if the load is invalid.
func (l *Load) Check() error {
	switch {
	case l.Connections < 1 || l.InFlight < 1:
		return errors.New("connections and requests in flight must be at least 1")
	case l.RecordSize < timestampSize:
		return errors.New("the record size must be at least 8 bytes")
	case l.Duration <= 0 && l.Bytes <= 0:
		return errors.New("either a duration or a number of bytes is required")
	case l.Rate < 0 || l.Warmup < 0:
		return errors.New("rate and warm-up must not be negative")
	}
	return nil
}

// measurementStart returns the end of the warm-up. It is a wall clock time without monotonic
// part, so that producer and consumer exclude the same records.
func (l *Load) measurementStart() time.Time { return time.Now().Add(l.Warmup).Round(0) }

// connPlan is the work of one connection: a broker, and partitions that it leads.
type connPlan struct {
	addr       string
	partitions []int32
}

// planConnections distributes the connections over the brokers, and the partitions over the
// connections. Each broker gets at least one connection. If there are more connections than
// partitions, several share a partition.
func (l *Load) planConnections() []connPlan { return l.assignPartitions(l.Connections) }

// planFetchConnections is like planConnections, but assigns each partition to one connection
// only. There may be fewer connections than configured.
func (l *Load) planFetchConnections() []connPlan { return l.assignPartitions(1) }

// assignPartitions assigns each partition to at most maxConns connections.
func (l *Load) assignPartitions(maxConns int) []connPlan {
	var leaders []string
	led := map[string][]int32{}
	for p, addr := range l.Topic.Leaders {
		if led[addr] == nil {
			leaders = append(leaders, addr)
		}
		led[addr] = append(led[addr], int32(p))
	}
	var all []connPlan
	for i, addr := range leaders {
		n := l.Connections / len(leaders)
		if i < l.Connections%len(leaders) {
			n++
		}
		n = min(n, maxConns*len(led[addr]))
		all = append(all, distribute(addr, led[addr], max(n, 1))...)
	}
	return all
}

func distribute(addr string, partitions []int32, connections int) []connPlan {
	all := make([]connPlan, connections)
	for i := range max(len(partitions), connections) {
		c := &all[i%connections]
		c.addr = addr
		c.partitions = append(c.partitions, partitions[i%len(partitions)])
	}
	return all
}
