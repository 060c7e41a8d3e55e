package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"regexp"
	"strings"
	"syscall"
	"time"
)

// options holds the flags.
type options struct {
	odradek      string // binary of the broker and of the load generator
	address      string // of an external broker
	peer         string
	dir          string
	rounds       int
	duration     time.Duration
	jvmWarmUp    time.Duration
	json         string
	page         string
	profiles     string
	idleCount    int
	nodes        string
	logSizes     string
	filter       *regexp.Regexp    // nil: all measurements
	properties   map[string]string // of our own broker
	common       map[string]string // properties of all brokers
	dirtyRecords int
	queueRecords int
	segments     int
	tieredMB     int
	isCold       bool
	started      time.Time
}

// property parses a property of our own broker.
func (o *options) property(text string) error {
	key, value, ok := strings.Cut(text, "=")
	if !ok {
		return fmt.Errorf("%q is not of the form key=value", text)
	}
	o.properties[key] = value
	return nil
}

func (o *options) setFilter(pattern string) (err error) {
	o.filter, err = regexp.Compile(pattern)
	return err
}

// selects reports whether the measurement with this name is run.
func (o *options) selects(name string) bool { return o.filter == nil || o.filter.MatchString(name) }

func main() {
	o := options{properties: map[string]string{}, started: time.Now()}
	flag.StringVar(&o.odradek, "odradek", "bin/odradek", "odradek binary, used as broker and as load generator")
	flag.StringVar(&o.address, "broker", "", "measure the broker at this address instead of starting one")
	flag.StringVar(&o.peer, "peer", "", "brokers to compare with, separated by commas: kafka (Apache Kafka 4.4.0), "+
		"kafka-fsync (the same with log.flush.interval.messages=1), "+
		"odradek-tmpfs (our own broker with its data in /dev/shm), the path of another odradek binary")
	flag.StringVar(&o.dir, "dir", os.TempDir(), "directory for the brokers' data")
	flag.IntVar(&o.rounds, "rounds", 1, "number of rounds of each measurement")
	flag.DurationVar(&o.duration, "length", 2*time.Second, "duration of each round")
	flag.DurationVar(&o.jvmWarmUp, "warm", 3*time.Minute, "how long Kafka runs transactions before they are measured")
	flag.StringVar(&o.json, "json", "", "write all figures to this file as JSON")
	flag.StringVar(&o.page, "page", "", "write a Markdown page to this file (FILE.md), and a plot next to it")
	flag.StringVar(&o.profiles, "profiles", "", "write CPU and allocation profiles of our own broker to this directory")
	flag.IntVar(&o.idleCount, "idle", 1000,
		"number of partitions to create when measuring the memory of an idle one; 0: skip")
	flag.StringVar(&o.nodes, "nodes", "1,3", "cluster sizes to measure, separated by commas: 1 and 3")
	flag.StringVar(&o.logSizes, "grow", "0,1",
		"log sizes in gigabytes at which to measure the cost per record; empty: skip")
	flag.IntVar(&o.dirtyRecords, "compact", 1_000_000, "number of records in a log that is compacted, "+
		"at least 1,000,000; a tenth as many offsets are committed; 0: skip")
	flag.IntVar(&o.queueRecords, "queue", 3_000_000, "number of records in the backlog of share groups; 0: skip")
	flag.IntVar(&o.segments, "segments", 50_000, "number of segments with which a restart is measured; 0: skip")
	flag.BoolVar(&o.isCold, "cold", false, "empty the page cache of the machine before that restart (Linux, as root)")
	flag.IntVar(&o.tieredMB, "tiered", 360, "megabytes that each round uploads to an object store: "+
		"SeaweedFS if weed is on PATH, or else a directory; 0: skip")
	flag.Func("only", "run only measurements whose name matches this regular expression", o.setFilter)
	flag.Func("set", "property of our own broker, key=value; repeatable", o.property)
	flag.Parse()
	ctx, cancel := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := o.run(ctx)
	cancel()
	if err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		os.Exit(1)
	}
}

// logProgress prints a progress message with the elapsed time.
func (o *options) logProgress(format string, args ...any) {
	fmt.Fprintf(os.Stderr, "%5.0fs  %s\n", time.Since(o.started).Seconds(), fmt.Sprintf(format, args...))
}
