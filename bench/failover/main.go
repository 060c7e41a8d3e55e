// Command failover measures how long a producer cannot write to a partition when its leader
// fails.
//
//	go run ./bench/failover [-rounds 20] [-how kill,term,stop,hole] [-victim leader,controller] [-set KEY=VALUE]
//	                         [-producers 6] [-explain 1s]
//
//	three nodes <-- one record every 5 ms (franz-go, acks=all); the leader fails:
//	              ack ack ack ................................ ack ack ack
//	                          \---- unavailable: longest gap --/
//
//	main.go        flags and results
//	round.go       one failure and its effect
//	probe.go       the producer
//	client_log.go  log of the producer's client
//	network.go     network namespaces that can be disconnected
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"odradek/torture/local"
)

// options holds the flags.
type options struct {
	odradek        string
	rounds         int
	clients        int
	failures       string
	victims        string
	metadataMinAge time.Duration
	explain        time.Duration
	dir            string
	properties     map[string]string
}

func main() {
	o := options{properties: map[string]string{"default.replication.factor": "3", "min.insync.replicas": "2"}}
	flag.StringVar(&o.odradek, "odradek", "bin/odradek", "odradek binary")
	flag.IntVar(&o.rounds, "rounds", 20, "number of failures of each kind")
	flag.IntVar(&o.clients, "producers", 1, "number of producers, each with its own client")
	flag.StringVar(&o.failures, "how", "kill,term,stop",
		"kinds of failure: kill (SIGKILL), term (SIGTERM), stop (SIGSTOP), hole (all packets are dropped; needs root)")
	flag.StringVar(&o.victims, "victim", "leader,controller",
		"node that fails: a leader that is not the active controller, or one that is")
	flag.DurationVar(&o.metadataMinAge, "metadata-min-age", 0, "franz-go's MetadataMinAge; 0: its default")
	flag.DurationVar(&o.explain, "explain", 0,
		"print the client's log for rounds with a longer outage than this; 0: never")
	flag.StringVar(&o.dir, "dir", os.TempDir(), "directory for the nodes' data")
	flag.Func("set", "property of the nodes, KEY=VALUE; repeatable", func(text string) error {
		key, value, ok := strings.Cut(text, "=")
		if !ok {
			return errors.New("not of the form KEY=VALUE")
		}
		o.properties[key] = value
		return nil
	})
	flag.Parse()
	ctx, cancel := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := o.run(ctx)
	cancel()
	if err != nil {
		fmt.Fprintln(os.Stderr, "failover:", err)
		os.Exit(1)
	}
}

func (o *options) run(ctx context.Context) error {
	fmt.Printf("settings: %s\n", formatProperties(o.properties))
	for how := range strings.SplitSeq(o.failures, ",") {
		if signals[how] == 0 && how != blackHole {
			return fmt.Errorf("unknown kind of failure %q", how)
		}
		for victim := range strings.SplitSeq(o.victims, ",") {
			if err := o.runExperiment(ctx, how, victim == "controller"); err != nil {
				return fmt.Errorf("%s of the %s: %w", how, victim, err)
			}
		}
	}
	return nil
}

// runExperiment measures one kind of failure with a new cluster, and prints the results.
func (o *options) runExperiment(ctx context.Context, how string, controller bool) (err error) {
	dir, err := os.MkdirTemp(o.dir, "odradek-failover.")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	setup := local.Setup{Binary: o.odradek, Dir: dir, Nodes: 3, Properties: o.properties}
	var net *network
	if how == blackHole {
		net, err = newNetwork(setup.Nodes)
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, net.close()) }()
		setup.Addrs, setup.Wrapper = net.addrs(), net.wrapper
	}
	c, err := local.Start(ctx, setup)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Stop()) }()
	s, err := newExperiment(ctx, o, c, net)
	if err != nil {
		return err
	}
	defer s.close()
	var gaps, leaderChanges []time.Duration
	for range o.rounds {
		cost, err := s.round(ctx, how, controller)
		if err != nil {
			return err
		}
		gaps, leaderChanges = append(gaps, cost.gaps...), append(leaderChanges, cost.leaderChange)
	}
	fmt.Printf("%-4s controller=%-5v producer outage: %s\n", how, controller, summary(gaps))
	fmt.Printf("%-4s controller=%-5v new leader after: %s\n", how, controller, summary(leaderChanges))
	return nil
}

func summary(all []time.Duration) string {
	for i := range all {
		all[i] = all[i].Round(time.Millisecond)
	}
	slices.Sort(all)
	return fmt.Sprintf("median %v, worst %v of %d: %v", all[len(all)/2], all[len(all)-1], len(all), all)
}

func formatProperties(m map[string]string) string {
	var all []string
	for _, key := range slices.Sorted(maps.Keys(m)) {
		all = append(all, key+"="+m[key])
	}
	return strings.Join(all, " ")
}
