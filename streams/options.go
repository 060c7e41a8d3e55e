package streams

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	defaultBrokers    = "127.0.0.1:9092"
	defaultDir        = "state"
	defaultCacheBytes = 8 << 20
)

// Options configure an instance. A zero field has the default in its comment.
type Options struct {
	// Brokers is a comma-separated list of host:port. Default: 127.0.0.1:9092.
	Brokers string
	// Dir has the local state, in a directory with the application's name. Each instance needs
	// its own, and must not start from a copy of another's. Default: state.
	Dir string
	// ExactlyOnce commits output, state and offsets in one transaction. Without it, records may be
	// processed twice after a failure.
	ExactlyOnce bool
	// Address is what other instances return in an ElsewhereError for the keys of this one.
	Address string
	// Standbys is the number of other instances that keep a copy of each task's state.
	Standbys int
	// Replicas is the replication factor of new internal topics. Default: that of the brokers.
	Replicas int16
	// CommitInterval is the time between commits. Default: 100 ms.
	CommitInterval time.Duration
	// Timeout is how long the tasks of a failed instance wait. It also limits a transaction, and
	// so the processing of one record, and a shutdown. Default: 10 s.
	Timeout time.Duration
	// CacheBytes is the size of the cache of state. With uncommitted changes and the buffers of the
	// database, state uses up to five times as much memory. Records that wait for slower partitions
	// use about four times as much for each repartitioning. Default: 8 MiB.
	CacheBytes int
	// Metrics is a host:port at which the instance serves /metrics for Prometheus. Default: none.
	Metrics string
	// Client has further options for franz-go, such as TLS, SASL and compression.
	Client []kgo.Opt
	// Logger gets assignments, the progress of restores, and warnings. Default: slog.Default().
	Logger *slog.Logger
}

// AddFlags defines -brokers, -dir, -address, -metrics and -standbys, which set these options.
func (o *Options) AddFlags(flags *flag.FlagSet) {
	flags.StringVar(&o.Brokers, "brokers", cmp.Or(o.Brokers, defaultBrokers), "comma-separated addresses of brokers")
	flags.StringVar(&o.Dir, "dir", cmp.Or(o.Dir, defaultDir), "directory for the state of this instance")
	flags.StringVar(&o.Address, "address", o.Address, "address at which this instance serves queries")
	if flags.Lookup("metrics") == nil { // the program may have its own
		flags.StringVar(&o.Metrics, "metrics", o.Metrics, "address at which this instance serves /metrics")
	}
	flags.IntVar(&o.Standbys, "standbys", o.Standbys, "number of standby copies of the state")
}

func (o Options) withDefaults() Options {
	o.Brokers = cmp.Or(o.Brokers, defaultBrokers)
	o.Dir = cmp.Or(o.Dir, defaultDir)
	o.Replicas = cmp.Or(o.Replicas, -1)
	o.CommitInterval = cmp.Or(o.CommitInterval, 100*time.Millisecond)
	o.Timeout = cmp.Or(o.Timeout, 10*time.Second)
	o.CacheBytes = cmp.Or(o.CacheBytes, defaultCacheBytes)
	o.Logger = cmp.Or(o.Logger, slog.Default())
	return o
}

func (o Options) check() error {
	if o.Standbys < 0 || o.CommitInterval < 0 || o.Timeout < 0 || o.CacheBytes < 0 {
		return errors.New("the options Standbys, CommitInterval, Timeout and CacheBytes must not be negative")
	}
	if o.ExactlyOnce && o.CommitInterval > o.Timeout/2 {
		return fmt.Errorf(
			"transactions would time out: Options.Timeout (%v) must be at least twice CommitInterval (%v)",
			o.Timeout, o.CommitInterval)
	}
	return nil
}
