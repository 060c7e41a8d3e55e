package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/admin"
	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/console"
)

// groupResetOffsetsCmd prints the new offsets of a group, and commits them with --execute.
type groupResetOffsetsCmd struct {
	cluster.Flags
	Group      string         `arg:"" help:"Name of the group."`
	Topic      []string       `help:"Reset this topic, or some of its partitions: topic:0,1. Repeatable." placeholder:"TOPIC[:P,P]" sep:"none"`
	AllTopics  bool           `help:"Reset all partitions for which the group has committed offsets."`
	ToEarliest bool           `xor:"to" help:"Reset to the start of the log."`
	ToLatest   bool           `xor:"to" help:"Reset to the end of the log."`
	ToCurrent  bool           `xor:"to" help:"Reset to the committed offset."`
	ToOffset   *int64         `xor:"to" help:"Reset to this offset."`
	ShiftBy    *int64         `xor:"to" help:"Shift the committed offset by this many records; negative for backwards."`
	ToDatetime *time.Time     `xor:"to" help:"Reset to the first record at or after this time (RFC 3339)." format:"2006-01-02T15:04:05Z07:00"`
	ByDuration *time.Duration `xor:"to" help:"Reset to the first record that is not older than this duration."`
	Execute    bool           `help:"Commit the new offsets. Without this flag they are only printed."`
}

// Run prints the new offsets, and commits them with --execute.
func (c *groupResetOffsetsCmd) Run() error {
	return c.WithClient(c.reset)
}

func (c *groupResetOffsetsCmd) reset(ctx context.Context, cl *kgo.Client) error {
	if err := admin.AwaitCoordinators(ctx, cl, admin.GroupCoordinator, c.Group); err != nil {
		return err
	}
	adm := kadm.NewClient(cl)
	share, err := admin.FindShareGroup(ctx, adm, c.Group)
	if err != nil {
		return err
	}
	store := admin.OffsetStore{Client: adm, Group: c.Group, IsShare: share != nil}
	plan, err := c.plan(ctx, cl, store)
	if err != nil {
		return err
	}
	if c.Execute {
		if err := store.Reset(ctx, plan); err != nil {
			return fmt.Errorf("group %s: %w", c.Group, err)
		}
	} else {
		fmt.Fprintln(os.Stderr, "dry run: nothing was changed; use --execute to commit the new offsets")
	}
	var rows [][]string
	for _, r := range plan {
		rows = append(rows, []string{c.Group, r.Topic, strconv.Itoa(int(r.Partition)), strconv.FormatInt(r.Offset, 10)})
	}
	return console.PrintTable(os.Stdout, []string{"GROUP", "TOPIC", "PARTITION", "NEW-OFFSET"}, rows)
}

func (c *groupResetOffsetsCmd) plan(
	ctx context.Context, cl *kgo.Client, store admin.OffsetStore,
) ([]admin.PartitionReset, error) {
	spec := admin.ResetSpec{
		Earliest: c.ToEarliest,
		Latest:   c.ToLatest,
		Current:  c.ToCurrent,
		Offset:   c.ToOffset,
		Shift:    c.ShiftBy,
		Since:    c.ToDatetime,
	}
	if c.ByDuration != nil {
		at := time.Now().Add(-*c.ByDuration)
		spec.Since = &at
	}
	if spec == (admin.ResetSpec{}) {
		return nil, errors.New("missing target: one of --to-earliest, --to-latest, --to-current, --to-offset, " +
			"--shift-by, --to-datetime and --by-duration")
	}
	if c.AllTopics == (len(c.Topic) > 0) {
		return nil, errors.New("missing partitions: either --topic or --all-topics")
	}
	committed, set, err := store.Fetch(ctx)
	if err != nil {
		return nil, fmt.Errorf("offsets of group %s: %w", c.Group, err)
	}
	if !c.AllTopics {
		set, err = admin.ParsePartitions(ctx, store.Client, c.Topic)
		if err != nil {
			return nil, err
		}
	}
	return admin.PlanReset(ctx, cl, spec, set, committed)
}
