package main

import (
	"cmp"
	"fmt"
	"os"
	"text/tabwriter"

	"odradek/node/meta"
	"odradek/node/tier"
	"odradek/node/tier/bucket"
)

// backupListCmd lists the checkpoints of an object store.
type backupListCmd struct {
	URL   string `arg:"" help:"The object store: odradek.remote.url of the cluster."`
	Topic string `help:"Show the id of this topic in each checkpoint, and count only its records."`
}

// Run prints a line for each checkpoint, the oldest first.
func (c *backupListCmd) Run() error {
	return withBackup(c.URL, func(b *backup) error {
		table := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
		column := "TOPICS"
		if c.Topic != "" {
			column = "TOPIC-ID"
		}
		fmt.Fprintf(table, "TIME\t%s\tOFFSETS\tBYTES\n", column)
		err := b.scan(func(s tier.Scanner) error {
			for _, checkpoint := range b.head.All() {
				image, err := checkpoint.Read(s.Task, s.Requests)
				row := "DAMAGED\t-\t-"
				if err == nil {
					row = c.describe(image)
				} else if !tier.IsDamage(err) {
					return err
				}
				fmt.Fprintf(table, "%s\t%s\n", bucket.FormatTime(checkpoint.Time), row)
			}
			return nil
		})
		return cmp.Or(err, table.Flush())
	})
}

// describe returns the cells of a checkpoint after its time.
func (c *backupListCmd) describe(image *meta.Image) string {
	topics, offsets, bytes := 0, int64(0), int64(0)
	for t := range image.Topics() {
		if t.Name != c.Topic && (c.Topic != "" || meta.HasCoordinators(t.Name)) {
			continue
		}
		topics, offsets = topics+1, offsets+countOffsets(t)
		for _, p := range t.Partitions {
			bytes += t.RemoteLog(p.Index).List.Bytes
		}
	}
	switch {
	case c.Topic == "":
		return fmt.Sprintf("%d\t%d\t%d", topics, offsets, bytes)
	case topics == 0:
		return "none\t-\t-"
	}
	return fmt.Sprintf("%v\t%d\t%d", image.Topic(c.Topic).ID, offsets, bytes)
}

// countOffsets returns how many offsets the store has of a topic.
func countOffsets(t *meta.Topic) (n int64) {
	for _, p := range t.Partitions {
		l := t.RemoteLog(p.Index)
		n += l.End() - l.Start
	}
	return n
}
