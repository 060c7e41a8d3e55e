package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strconv"
	"text/tabwriter"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/console"
	"odradek/node/wire"
)

// topicLimitCmd sets or shows the limits of topic prefixes.
type topicLimitCmd struct {
	cluster.Flags
	Prefix     string         `arg:"" optional:"" help:"The limits are for all topics together whose names begin with this."`
	Partitions *int64         `help:"Limit the number of partitions; 0 removes this limit." placeholder:"N"`
	Bytes      *console.Bytes `help:"Limit the size of all replicas, such as 50GiB; 0 removes this limit." placeholder:"SIZE"`
}

// Help returns the details for --help.
func (c *topicLimitCmd) Help() string {
	return `Without --partitions and --bytes it shows the limits and their usage: of one prefix, or of all.

At a limit, new partitions or records get POLICY_VIOLATION. Nothing is deleted. The size can exceed
its limit by what is written in about two seconds.`
}

// Validate checks the flags.
func (c *topicLimitCmd) Validate() error {
	switch {
	case c.Prefix == "" && (c.Partitions != nil || c.Bytes != nil):
		return errors.New("missing argument: <prefix>")
	case c.Partitions != nil && *c.Partitions < 0:
		return errors.New("--partitions must be at least 0")
	}
	return nil
}

// Run changes the limits that are given, or prints a table.
func (c *topicLimitCmd) Run() error {
	if c.Partitions == nil && c.Bytes == nil {
		return c.WithClient(c.show)
	}
	return c.WithClient(c.set)
}

func (c *topicLimitCmd) set(ctx context.Context, cl *kgo.Client) error {
	entry := kmsg.AlterClientQuotasRequestEntry{
		Entity: []kmsg.AlterClientQuotasRequestEntryEntity{{Type: wire.TopicPrefixEntity, Name: &c.Prefix}},
	}
	add := func(key string, n int64) {
		entry.Ops = append(entry.Ops, kmsg.AlterClientQuotasRequestEntryOp{Key: key, Value: float64(n), Remove: n == 0})
	}
	if c.Partitions != nil {
		add(wire.MaxPartitions, *c.Partitions)
	}
	if c.Bytes != nil {
		add(wire.MaxStoredBytes, int64(*c.Bytes))
	}
	req := kmsg.NewPtrAlterClientQuotasRequest()
	req.Entries = append(req.Entries, entry)
	resp, err := req.RequestWith(ctx, cl)
	if err != nil {
		return fmt.Errorf("change the limits: %w", err)
	}
	for _, e := range resp.Entries {
		switch err := kerr.ErrorForCode(e.ErrorCode); {
		case errors.Is(err, kerr.ClusterAuthorizationFailed):
			return fmt.Errorf("%w\nThis grants the permission: kafka-acls.sh --bootstrap-server HOST:PORT --add "+
				"--allow-principal User:NAME --cluster --operation AlterConfigs", err)
		case err != nil && e.ErrorMessage != nil:
			return fmt.Errorf("change the limits: %s", *e.ErrorMessage)
		case err != nil:
			return fmt.Errorf("change the limits: %w", err)
		}
	}
	fmt.Printf("Changed the limits of the topics that begin with %q.\n", c.Prefix)
	return nil
}

// show prints what one broker knows. Each one has the usage of the whole cluster.
func (c *topicLimitCmd) show(ctx context.Context, cl *kgo.Client) error {
	ids, err := new(topCmd).brokerIDs(ctx, cl)
	if err != nil {
		return err
	}
	var rows []limitRow
	for _, id := range ids {
		_, rows, err = readCounters(c.Flags, cl, id)
		if err == nil {
			return c.print(os.Stdout, rows)
		}
	}
	return err
}

func (c *topicLimitCmd) print(out io.Writer, rows []limitRow) error {
	byPrefix := map[string][]any{}
	for _, r := range rows {
		isOfPrefix := r.Limit == wire.MaxPartitions || r.Limit == wire.MaxStoredBytes
		if !isOfPrefix || (c.Prefix != "" && r.Owner != c.Prefix) {
			continue
		}
		if byPrefix[r.Owner] == nil {
			byPrefix[r.Owner] = []any{r.Owner, "-", "-", "-", "-"}
		}
		if cells := byPrefix[r.Owner]; r.Limit == wire.MaxPartitions {
			cells[1], cells[2] = strconv.FormatInt(r.Used, 10), strconv.FormatInt(r.Allowed, 10)
		} else {
			cells[3], cells[4] = console.Bytes(r.Used), console.Bytes(r.Allowed)
		}
	}
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "PREFIX\tPARTITIONS\tLIMIT\tSTORED\tLIMIT")
	for _, prefix := range slices.Sorted(maps.Keys(byPrefix)) {
		fmt.Fprintf(w, "%v\t%v\t%v\t%v\t%v\n", byPrefix[prefix]...)
	}
	return w.Flush()
}
