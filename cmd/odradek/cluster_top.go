package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strconv"
	"sync"
	"text/tabwriter"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/cmd/odradek/internal/cluster"
	"odradek/node/wire"
)

// topCmd shows who causes the load of a cluster.
type topCmd struct {
	cluster.Flags
	Interval time.Duration `help:"How long to measure, from 100ms to 1m." default:"5s"`
	Sort     string        `help:"Order of the rows: ${enum}." enum:"bytes,requests,throttled" default:"bytes"`
	Limit    int           `help:"Rows of each table." default:"10"`
	Broker   []int32       `help:"Measure only these brokers, separated by commas." placeholder:"ID"`
}

type trafficByKey = map[wire.TrafficKey]wire.Traffic

// Validate checks the flags.
func (c *topCmd) Validate() error {
	switch {
	case c.Interval < 100*time.Millisecond || c.Interval > time.Minute:
		return errors.New("--interval must be from 100ms to 1m")
	case c.Limit < 1:
		return errors.New("--limit must be at least 1")
	}
	return nil
}

// Run prints the tables. If some brokers fail, it prints the traffic of the others, and returns an error.
func (c *topCmd) Run() error {
	return c.WithClient(func(ctx context.Context, cl *kgo.Client) error {
		ids, err := c.brokerIDs(ctx, cl)
		if err != nil {
			return err
		}
		results, failures := make([]trafficByKey, len(ids)), make([]error, len(ids))
		limits := make([][]limitRow, len(ids))
		var brokers sync.WaitGroup
		for i, id := range ids {
			brokers.Go(func() { results[i], limits[i], failures[i] = c.measure(cl, id) })
		}
		brokers.Wait()
		if !slices.Contains(failures, nil) {
			return cmp.Or(failures...)
		}
		failures = append(failures, c.print(os.Stdout, results))
		return errors.Join(append(failures, c.printLimits(os.Stdout, slices.Concat(limits...)))...)
	})
}

func (c *topCmd) brokerIDs(ctx context.Context, cl *kgo.Client) ([]int32, error) {
	brokers, err := kadm.NewClient(cl).ListBrokers(ctx)
	if err != nil {
		return nil, fmt.Errorf("list the brokers: %w", err)
	}
	ids := brokers.NodeIDs()
	if len(ids) == 0 {
		return nil, errors.New(`no broker is in service. "odradek cluster describe" shows why`)
	}
	for _, id := range c.Broker {
		if !slices.Contains(ids, id) {
			return nil, fmt.Errorf("--broker %d: the brokers in service are %v", id, ids)
		}
	}
	return slices.DeleteFunc(ids, func(id int32) bool { return c.Broker != nil && !slices.Contains(c.Broker, id) }), nil
}

// measure returns the traffic of a broker within the interval, and the usage of its limits at the end.
func (c *topCmd) measure(cl *kgo.Client, id int32) (trafficByKey, []limitRow, error) {
	before, _, err := readCounters(c.Flags, cl, id)
	if err != nil {
		return nil, nil, err
	}
	time.Sleep(c.Interval)
	after, limits, err := readCounters(c.Flags, cl, id)
	return subtractTraffic(after, before), limits, err
}

// subtractTraffic returns what was counted between two readings. A counter that has gone back began again at 0.
func subtractTraffic(after, before trafficByKey) trafficByKey {
	for key, t := range after {
		b := before[key]
		t = t.Plus(wire.Traffic{
			Requests: -b.Requests, BytesIn: -b.BytesIn, BytesOut: -b.BytesOut, Throttled: -b.Throttled,
		})
		if min(t.Requests, t.BytesIn, t.BytesOut, t.Throttled) >= 0 {
			after[key] = t
		}
	}
	return after
}

// readCounters returns the counters of a broker, and the usage of its limits.
func readCounters(c cluster.Flags, cl *kgo.Client, id int32) (trafficByKey, []limitRow, error) {
	ctx, cancel := c.RequestContext()
	defer cancel()
	resp, err := wire.NewTrafficRequest().RequestWith(ctx, cl.Broker(int(id)))
	if err == nil {
		err = kerr.ErrorForCode(resp.ErrorCode)
	}
	if errors.Is(err, kerr.ClusterAuthorizationFailed) {
		return nil, nil, fmt.Errorf("%w\nThis grants the permission: kafka-acls.sh --bootstrap-server HOST:PORT --add "+
			"--allow-principal User:NAME --cluster --operation Describe", err)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("broker %d is not measured: %w", id, err)
	}
	counters, ok := wire.TrafficOf(resp)
	if !ok {
		return nil, nil, fmt.Errorf("broker %d is not measured: it is not Odradek, or needs an upgrade", id)
	}
	var limits []limitRow
	for _, u := range wire.LimitUsageOf(resp) {
		limits = append(limits, limitRow{u, id})
	}
	return counters, limits, nil
}

// topTables has the kinds of the rows of each table, first those with names.
var topTables = []struct {
	title string
	kinds []wire.TrafficKind
}{
	{"CLIENT ID", []wire.TrafficKind{wire.ClientTraffic, wire.OtherClientsTraffic}},
	{"\nUSER", []wire.TrafficKind{wire.UserTraffic, wire.OtherUsersTraffic}},
	{"\nTOPIC", []wire.TrafficKind{wire.TopicTraffic}},
}

func (c *topCmd) print(out io.Writer, brokers []trafficByKey) error {
	sums := trafficByKey{}
	for _, all := range brokers {
		for key, t := range all {
			sums[key] = sums[key].Plus(t)
		}
	}
	keys := slices.SortedFunc(maps.Keys(sums), func(a, b wire.TrafficKey) int {
		return cmp.Or(cmp.Compare(c.weight(sums[b]), c.weight(sums[a])), cmp.Compare(a.Name, b.Name))
	})
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	for _, table := range topTables {
		fmt.Fprintf(w, "%s\tREQUESTS/S\tIN MB/S\tOUT MB/S\tTHROTTLED\n", table.title)
		rows := slices.DeleteFunc(slices.Clone(keys), func(key wire.TrafficKey) bool {
			return sums[key].Requests == 0 || !slices.Contains(table.kinds, key.Kind)
		})
		for _, key := range rows[:min(len(rows), c.Limit)] {
			fmt.Fprintln(w, c.formatRow(key, sums[key]))
		}
	}
	return w.Flush()
}

func (c *topCmd) weight(t wire.Traffic) int64 {
	switch c.Sort {
	case "requests":
		return t.Requests
	case "throttled":
		return t.Throttled
	}
	return t.BytesIn + t.BytesOut
}

// formatRow quotes names, because clients choose them.
func (c *topCmd) formatRow(key wire.TrafficKey, t wire.Traffic) string {
	name, throttled := strconv.Quote(key.Name), fmt.Sprintf("%d %%", 100*t.Throttled/t.Requests)
	switch key.Kind {
	case wire.OtherClientsTraffic, wire.OtherUsersTraffic:
		name = "(others)"
	case wire.TopicTraffic:
		throttled = "-"
	}
	rate := func(n int64) float64 { return float64(n) / c.Interval.Seconds() }
	return fmt.Sprintf("%s\t%.1f\t%.3f\t%.3f\t%s",
		name, rate(t.Requests), rate(t.BytesIn)/1e6, rate(t.BytesOut)/1e6, throttled)
}
