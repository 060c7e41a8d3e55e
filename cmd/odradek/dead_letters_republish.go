package main

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/signal"
	"slices"
	"syscall"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/console"
	"odradek/cmd/odradek/internal/letters"
)

// deadLettersRepublishCmd produces the records of dead letters. It first checks that it can restore all of them.
type deadLettersRepublishCmd struct {
	letterSelection
	To          string `required:"" help:"Topic to publish to. All of its groups will receive the records." placeholder:"TOPIC"`
	SkipRemoved bool   `help:"Skip the letters that have no copy and whose original was removed. Otherwise nothing is published then."`
	Execute     bool   `help:"Publish the records. Without this flag they are only checked and counted."`
}

// letterID identifies the cause of a letter. A broker may write it twice. A position alone is not enough: a topic that
// was created again has other records there.
type letterID struct {
	group    string
	original letters.Position
	content  [sha256.Size]byte
}

func idOf(l *letters.Letter, r *kgo.Record) letterID {
	content := kbin.AppendNullableBytes(kbin.AppendNullableBytes(nil, r.Key), r.Value)
	for _, h := range r.Headers {
		content = kbin.AppendNullableBytes(kbin.AppendCompactString(content, h.Key), h.Value)
	}
	return letterID{l.Group, l.Original, sha256.Sum256(content)}
}

// republication is one run of the command.
type republication struct {
	*deadLettersRepublishCmd
	client   *kgo.Client
	restorer letters.Restorer
	ranges   map[int32]console.OffsetRange
	chosen   map[letters.Position]bool // the letters that are published
}

// Run checks the letters, and publishes their records with --execute.
func (c *deadLettersRepublishCmd) Run() error {
	const maxBatchBytes = 64 << 20 // the topic decides
	ctx, cancel := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer cancel()
	if c.To == c.Topic {
		return errors.New("--to is the dead-letter topic itself: name the topic that the workers consume")
	}
	cl, err := c.Dial(ctx, kgo.DefaultProduceTopic(c.To), kgo.RecordDeliveryTimeout(c.RequestTimeout),
		kgo.ProducerBatchMaxBytes(maxBatchBytes), kgo.ProducerLinger(0),
		kgo.ProducerBatchCompression(kgo.GzipCompression()), kgo.AllowIdempotentProduceCancellation())
	if err != nil {
		return err
	}
	defer cl.Close()
	if _, err := cluster.FindTopic(ctx, cl, c.To, false, cluster.AnyPartition); err != nil {
		return err
	}
	r := republication{
		deadLettersRepublishCmd: c, client: cl, restorer: letters.Restorer{Client: cl, Timeout: c.RequestTimeout},
		chosen: map[letters.Position]bool{},
	}
	r.ranges, err = c.resolve(ctx, cl)
	if err != nil {
		return err
	}
	if err := r.check(ctx); err != nil {
		return err
	}
	fmt.Fprintf(os.Stderr, "Warning: all groups of topic %s receive the records, even if they have processed them.\n",
		c.To)
	if !c.Execute {
		fmt.Fprintln(os.Stderr, "dry run: nothing was published; use --execute to publish the records")
		return nil
	}
	return r.publish(ctx)
}

// check chooses the letters, and prints their number for each original topic.
func (r *republication) check(ctx context.Context) error {
	const maxShown = 10
	seen, byTopic, removed := map[letterID]bool{}, map[string]int{}, 0
	others, err := r.each(ctx, r.ranges, func(l *letters.Letter) error {
		record, err := r.restorer.Restore(ctx, l)
		switch {
		case errors.Is(err, letters.ErrRemoved):
			removed++
			if removed <= maxShown {
				fmt.Fprintf(os.Stderr, "Letter %v: %s\n", l.Position, printable(err.Error()))
			}
		case err != nil:
			return fmt.Errorf("nothing was published: letter %v: %w", l.Position, err)
		default:
			if id := idOf(l, record); !seen[id] {
				seen[id], r.chosen[l.Position] = true, true
				byTopic[l.Original.Topic]++
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	warnOfOtherRecords(others)
	if removed > 0 && !r.SkipRemoved {
		return fmt.Errorf("nothing was published: the records of %d letters were removed; "+
			"use --skip-removed to publish the other %d", removed, len(r.chosen))
	}
	var rows [][]string
	for _, topic := range slices.Sorted(maps.Keys(byTopic)) {
		rows = append(rows, console.Row(printable(topic), r.To, byTopic[topic]))
	}
	return console.PrintTable(os.Stdout, []string{"ORIGINAL-TOPIC", "TO", "RECORDS"}, rows)
}

// publish produces the records of the chosen letters, one partition after the other. It stops at the first failure,
// and reports where to go on.
func (r *republication) publish(ctx context.Context) error {
	published := 0
	for _, p := range slices.Sorted(maps.Keys(r.ranges)) {
		next := r.ranges[p].Start
		_, err := r.each(ctx, map[int32]console.OffsetRange{p: r.ranges[p]}, func(l *letters.Letter) error {
			if !r.chosen[l.Position] {
				return nil
			}
			record, err := r.restorer.Restore(ctx, l)
			if err == nil {
				err = r.client.ProduceSync(context.WithoutCancel(ctx), record).FirstErr()
			}
			if err == nil {
				published, next = published+1, l.Offset+1
			}
			return errors.Join(err, ctx.Err())
		})
		if err != nil {
			return fmt.Errorf("%d records were published; go on with --partition %d --offset %d, and then with the "+
				"higher partitions: %w", published, p, next, err)
		}
	}
	fmt.Printf("Published %d records to %s. The letters stay in %s.\n", published, r.To, r.Topic)
	return nil
}
