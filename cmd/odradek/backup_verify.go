package main

import (
	"fmt"
	"os"
	"strings"
	"text/tabwriter"

	"odradek/node/meta"
	"odradek/node/tier"
	"odradek/node/tier/bucket"
)

// backupVerifyCmd checks the objects that a checkpoint names.
type backupVerifyCmd struct {
	URL   string `arg:"" help:"The object store: odradek.remote.url of the cluster."`
	AsOf  asOf   `help:"Verify the last checkpoint until this time, such as 2026-12-28T09:30:00Z, or 90m for so long ago." placeholder:"TIME"`
	Quick bool   `help:"Check only that the segments exist and have their sizes, without reading them."`
}

// Run prints a line for each partition. It fails if records are missing.
func (c *backupVerifyCmd) Run() error {
	return withBackup(c.URL, func(b *backup) error {
		return b.scan(func(s tier.Scanner) error {
			checkpoint, image, err := b.head.ReadAsOf(s, c.AsOf.millis())
			if err != nil {
				return err
			}
			bar, done := newProgress("segments", countSegments(image), true), uint64(0)
			v := bucket.Verifier{Scanner: s, Image: image}
			v.ReadsContent = func(meta.PartitionKey, *meta.RemoteObject) bool {
				done++
				bar.set(done)
				return !c.Quick
			}
			damage, err := v.Run(nil)
			bar.clear()
			if err != nil {
				return err
			}
			fmt.Printf("Cluster %s as of %s. Empty internal partitions are not listed.\n",
				b.head.ClusterID, bucket.FormatTime(checkpoint.Time))
			return printVerified(image, damage)
		})
	})
}

func countSegments(image *meta.Image) (n uint64) {
	for t := range image.Topics() {
		for _, p := range t.Partitions {
			n += uint64(t.RemoteLog(p.Index).List.Segments)
		}
	}
	return n
}

// printVerified prints what the store has of each partition. The error lists the damage.
func printVerified(image *meta.Image, damage []meta.RemoteDamage) error {
	missing := map[meta.PartitionKey]int64{}
	for _, d := range damage {
		missing[d.Partition] += d.To - d.From
	}
	var empty []string
	table := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "TOPIC\tPARTITION\tSTART\tEND\tMISSING")
	for t := range image.Topics() {
		isInternal := meta.HasCoordinators(t.Name)
		if !isInternal && !t.HasRemoteRecords() {
			empty = append(empty, t.Name)
			continue
		}
		for _, p := range t.Partitions {
			if l := t.RemoteLog(p.Index); l.HasRecords() || !isInternal {
				fmt.Fprintf(table, "%s\t%d\t%d\t%d\t%d\n", t.Name, p.Index, l.Start, l.End(),
					missing[meta.PartitionKey{Topic: t.ID, Index: p.Index}])
			}
		}
	}
	if err := table.Flush(); err != nil {
		return err
	}
	if len(empty) > 0 {
		fmt.Printf("The store has no records of these topics: %s. They are empty, or neither tiered nor compacted.\n",
			strings.Join(empty, ", "))
	}
	if len(damage) > 0 {
		return fmt.Errorf("the store lacks records:\n%s", describeDamage(image, damage))
	}
	fmt.Println("Nothing is missing.")
	return nil
}

// describeDamage returns a line for each damaged range, without a line break after the last one.
func describeDamage(image *meta.Image, damage []meta.RemoteDamage) string {
	var lines []string
	for _, d := range damage {
		lines = append(lines, fmt.Sprintf("  %s-%d: offsets %d to %d (%s)",
			image.TopicByID(d.Partition.Topic).Name, d.Partition.Index, d.From, d.To-1, d.Cause))
	}
	return strings.Join(lines, "\n")
}
