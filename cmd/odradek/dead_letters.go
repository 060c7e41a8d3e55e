package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/console"
	"odradek/cmd/odradek/internal/letters"
)

// deadLettersCmd holds the commands for the dead letters of share groups.
type deadLettersCmd struct {
	List      deadLettersListCmd      `cmd:"" help:"List dead letters with their cause."`
	Republish deadLettersRepublishCmd `cmd:"" help:"Publish the records of dead letters to a topic."`
}

// letterSelection chooses letters of a dead-letter topic.
type letterSelection struct {
	cluster.Flags
	Topic         string  `arg:"" help:"The dead-letter topic."`
	Group         string  `help:"Only the letters of this share group."`
	OriginalTopic string  `help:"Only the letters for records of this topic." placeholder:"TOPIC"`
	Partition     []int32 `short:"p" help:"Only these partitions of the dead-letter topic. Repeatable."`
	Offset        string  `short:"o" help:"Start at: earliest, an offset, -N (N letters before the end), or @MILLISECONDS (timestamp)." default:"earliest"`
	EndOffset     *int64  `help:"Stop before this offset instead of the current end."`
}

// resolve returns the selected offsets. They end at the current end, so letters that are caused by the command are
// not among them.
func (s *letterSelection) resolve(ctx context.Context, cl *kgo.Client) (map[int32]console.OffsetRange, error) {
	ctx, cancel := context.WithTimeout(ctx, s.RequestTimeout)
	defer cancel()
	topic, err := cluster.FindTopic(ctx, cl, s.Topic, false, s.Partition...)
	if err != nil {
		return nil, err
	}
	partitions, err := selectPartitions(topic, s.Partition)
	if err != nil {
		return nil, err
	}
	ranges, err := console.ResolveRanges(ctx, cl, s.Topic, partitions, console.StartPosition(s.Offset), false)
	for p, r := range ranges {
		if s.EndOffset != nil {
			r.End = min(r.End, *s.EndOffset)
		}
		ranges[p] = r
		if r.Start >= r.End {
			delete(ranges, p)
		}
	}
	return ranges, err
}

// each calls visit for the selected letters in ranges.
func (s *letterSelection) each(
	ctx context.Context, ranges map[int32]console.OffsetRange, visit func(*letters.Letter) error,
) (others int, err error) {
	cl, err := s.Dial(ctx, console.PartitionConsumerOptions()...)
	if err != nil {
		return 0, err
	}
	defer cl.Close()
	return letters.Read(ctx, cl, s.Topic, ranges, s.RequestTimeout, func(l *letters.Letter) error {
		if l.Group != cmp.Or(s.Group, l.Group) || l.Original.Topic != cmp.Or(s.OriginalTopic, l.Original.Topic) {
			return nil
		}
		return visit(l)
	})
}

func warnOfOtherRecords(count int) {
	if count > 0 {
		fmt.Fprintf(os.Stderr, "Ignored %d records that are not dead letters.\n", count)
	}
}

// printable quotes a text that has control characters: any client that may write to the topic can choose it.
func printable(text string) string {
	if quoted := strconv.Quote(text); len(quoted) != len(text)+2 {
		return quoted
	}
	return text
}

// deadLettersListCmd prints a table of dead letters.
type deadLettersListCmd struct{ letterSelection }

// Run prints the letters in the order of their partitions and offsets.
func (c *deadLettersListCmd) Run() error {
	ctx := context.Background()
	cl, err := c.Dial(ctx)
	if err != nil {
		return err
	}
	defer cl.Close()
	ranges, err := c.resolve(ctx, cl)
	if err != nil {
		return err
	}
	rows := map[int32][][]string{}
	others, err := c.each(ctx, ranges, func(l *letters.Letter) error {
		rows[l.Partition] = append(rows[l.Partition], letterRow(l))
		return nil
	})
	warnOfOtherRecords(others)
	var all [][]string
	for _, p := range slices.Sorted(maps.Keys(rows)) {
		all = append(all, rows[p]...)
	}
	head := []string{"PARTITION", "OFFSET", "TIME", "GROUP", "ORIGINAL", "DELIVERIES", "COPY", "CAUSE"}
	return errors.Join(err, console.PrintTable(os.Stdout, head, all))
}

// shortCauses replace the messages of Kafka and Odradek.
var shortCauses = map[string]string{
	"Offset rejected by client.":                    "rejected",
	"Offset delivery count exceeded the threshold.": "delivery limit",
}

func letterRow(l *letters.Letter) []string {
	copied := "no"
	switch {
	case l.HasCopy():
		copied = "yes"
	case l.Omitted != "":
		copied = "too large"
	}
	return console.Row(l.Partition, l.Offset, l.Time.UTC().Format(time.RFC3339), printable(l.Group),
		printable(l.Original.String()), printable(l.Deliveries), copied,
		printable(cmp.Or(shortCauses[l.Cause], l.Cause)))
}
