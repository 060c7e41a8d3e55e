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
	peer         string
	dir          string
	rounds       int
	duration     time.Duration
	json         string
	isPublished  bool
	profiles     string
	isSummary    bool
	only, skip   *regexp.Regexp // nil if the flag is not set
	keep         time.Duration
	properties   map[string]string // of our own broker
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

// patternFlag defines a flag whose value is a regular expression.
func patternFlag(pattern **regexp.Regexp, name, usage string) {
	flag.Func(name, usage, func(text string) (err error) {
		*pattern, err = regexp.Compile(text)
		return err
	})
}

// pending returns the measurements that the flags select, without those that have recent figures in r.
func (o *options) pending(r report) (selected []measurement) {
	for _, m := range plan {
		saved := r.find(m.name)
		switch {
		case o.isSummary && !isInSummary(m.name):
		case o.only != nil && !o.only.MatchString(m.name):
		case o.skip != nil && o.skip.MatchString(m.name):
		case saved != nil && o.started.Sub(saved.Run.When) < o.keep:
		default:
			selected = append(selected, m)
		}
	}
	return selected
}

func main() {
	o := options{properties: map[string]string{}, started: time.Now()}
	flag.StringVar(&o.odradek, "odradek", "bin/odradek", "odradek binary, used as broker and as load generator")
	flag.StringVar(&o.peer, "peer", "", "brokers to compare with, separated by commas: kafka (Apache Kafka 4.4.0), "+
		"kafka-fsync (the same with log.flush.interval.messages=1), the path of another odradek binary")
	flag.StringVar(&o.dir, "dir", os.TempDir(), "directory for the brokers' data")
	flag.IntVar(&o.rounds, "rounds", 1, "number of rounds of each measurement")
	flag.DurationVar(&o.duration, "length", 2*time.Second, "duration of each round")
	flag.StringVar(&o.json, "json", "", "update the figures in this file after each measurement")
	flag.BoolVar(&o.isPublished, "publish", false, "the same for "+publishedBase+".json, its page and README.md")
	flag.StringVar(&o.profiles, "profiles", "", "write CPU and allocation profiles of our own broker to this directory")
	flag.BoolVar(&o.isSummary, "summary", false, "run only the measurements for the first table of the page")
	patternFlag(&o.only, "only", "run only measurements whose name matches this regular expression")
	patternFlag(&o.skip, "skip", "skip measurements whose name matches this regular expression")
	flag.DurationVar(&o.keep, "keep", 0, "skip measurements whose saved figures are younger than this")
	flag.IntVar(&o.dirtyRecords, "compact", 1_000_000, "number of records in a log that is compacted, "+
		"at least 1,000,000; a tenth as many offsets are committed")
	flag.IntVar(&o.queueRecords, "queue", 3_000_000, "number of records in the backlog of share groups")
	flag.IntVar(&o.segments, "segments", 50_000, "number of segments with which a restart is measured, above 100")
	flag.BoolVar(&o.isCold, "cold", false, "empty the page cache of the machine before that restart (Linux, as root)")
	flag.IntVar(&o.tieredMB, "tiered", 360, "megabytes that each round uploads to an object store: "+
		"SeaweedFS if weed is on PATH, or else a directory")
	flag.Func("set", "property of our own broker, key=value; repeatable", o.property)
	flag.Parse()
	if o.isPublished {
		o.json = publishedBase + ".json"
	}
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
