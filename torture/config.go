package torture

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Config describes the load. Only Client is required.
type Config struct {
	Client    []kgo.Opt // bootstrap servers, TLS and SASL
	Brokers   int       // wait until the cluster has so many; 0: it must respond at once
	Workloads []string  // nil: all of WorkloadNames
	Rate      int       // most records per second, of all workloads together; 0: 200
	LeaderAck bool      // the workload log uses acks=1 without idempotence, and still expects no loss

	Prefix            string            // of all topics, groups and transactional ids; "": odradek-torture
	Partitions        int32             // of each topic; 0: 3
	ReplicationFactor int16             // 0: 3, or the number of brokers if that is less
	TopicConfigs      map[string]string // of each topic
	TieringConfigs    map[string]string // of each topic but the compacted one, which cannot be tiered
	LogTopic          string            // an empty topic for the workload log, which is neither created nor deleted
	KeepTopics        bool              // delete no topic or group at the end

	RequestTimeout  time.Duration // 0: 5 s
	RecoveryTimeout time.Duration // for the start, the recovery from a fault, and the final read; 0: 3 min

	// Strict expects what Odradek does, but Apache Kafka does not: no fetch returns records above the high
	// watermark in its response, and the high watermark of a single broker is never out of date.
	Strict bool
	// Health returns an error if a node has failed by itself. It may be nil.
	Health func() error
	// Log reports progress. It may be nil.
	Log func(text string)
}

// WorkloadNames returns the names of all workloads.
func WorkloadNames() (names []string) {
	for _, kind := range workloadKinds {
		names = append(names, kind.name)
	}
	return names
}

// Validate returns an error if a field has a value that cannot be used.
func (c Config) Validate() error {
	for _, name := range c.Workloads {
		if !slices.Contains(WorkloadNames(), name) {
			return fmt.Errorf("unknown workload %q: there are %s", name, strings.Join(WorkloadNames(), ", "))
		}
	}
	if c.Rate < 0 || c.Partitions < 0 || c.ReplicationFactor < 0 || c.RequestTimeout < 0 || c.RecoveryTimeout < 0 {
		return errors.New("the rate, partitions, replication factor and timeouts must not be negative")
	}
	return nil
}

func (c Config) withDefaults() Config {
	if len(c.Workloads) == 0 {
		c.Workloads = WorkloadNames()
	}
	c.Rate = cmp.Or(c.Rate, 200)
	c.Prefix = cmp.Or(c.Prefix, "odradek-torture")
	c.Partitions = cmp.Or(c.Partitions, 3)
	c.RequestTimeout = cmp.Or(c.RequestTimeout, 5*time.Second)
	c.RecoveryTimeout = cmp.Or(c.RecoveryTimeout, 3*time.Minute)
	if c.Health == nil {
		c.Health = func() error { return nil }
	}
	if c.Log == nil {
		c.Log = func(string) {}
	}
	return c
}

// newClient returns a client that has not connected yet. opts replace the defaults.
func (c *Config) newClient(opts ...kgo.Opt) (*kgo.Client, error) {
	defaults := []kgo.Opt{
		kgo.ClientID(c.Prefix), kgo.DisableClientMetrics(),
		kgo.DialTimeout(c.RequestTimeout),
		kgo.RequestTimeoutOverhead(min(max(c.RequestTimeout, time.Second), 15*time.Minute)),
		kgo.MetadataMinAge(retryPause), kgo.RetryBackoffFn(func(int) time.Duration { return retryPause }),
	}
	return kgo.NewClient(slices.Concat(c.Client, defaults, opts)...)
}

// retryPause is the least time between two attempts after an error.
const retryPause = 100 * time.Millisecond
