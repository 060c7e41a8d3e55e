package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"strconv"
	"syscall"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/admin"
	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/console"
	"odradek/cmd/odradek/internal/logfiles"
)

// topicRestoreCmd produces the records in the directories of partitions, or in a backup, to the same partitions of a
// topic.
type topicRestoreCmd struct {
	cluster.Flags
	Topic        string   `arg:"" help:"The topic to produce to. With --from it is created; otherwise it must exist."`
	Dirs         []string `arg:"" optional:"" name:"directory" help:"One directory for each partition: <topic>-<partition>..."`
	Append       bool     `help:"Produce to partitions that have records, too." xor:"from"`
	BatchSize    int32    `help:"Maximum size of a batch in bytes: max.message.bytes of the topic." default:"1048588"`
	AllowMissing bool     `help:"Restore the rest if some records are missing."`

	From              string            `help:"Read the records from this object store, instead of directories." placeholder:"URL" xor:"from"`
	Source            string            `help:"With --from: the name that the topic has in the backup, if it differs." placeholder:"TOPIC"`
	AsOf              asOf              `help:"With --from: the topic as it was at this time, such as 2026-12-28T09:30:00Z, or 90m for so long ago." placeholder:"TIME"`
	ReplicationFactor int16             `help:"With --from: the replication factor, if it differs from that in the backup."`
	Config            map[string]string `help:"With --from: a config that differs from that in the backup, key=value. Repeatable." mapsep:"none"`
}

// partitionDirName matches the end of a partition's directory name, also after a node has renamed it.
var partitionDirName = regexp.MustCompile(`-(\d+)(\.[0-9a-f]{32}(\.\d+)?-(delete|stray))?$`)

// Run checks all directories and the topic before it produces anything.
func (c *topicRestoreCmd) Run() error {
	ctx, cancel := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer cancel()
	switch needsStore := c.Source != "" || c.AsOf != 0 || c.ReplicationFactor != 0 || len(c.Config) > 0; {
	case (c.From == "") == (len(c.Dirs) == 0):
		return errors.New("name either the directories of the partitions, or the object store with --from URL")
	case c.From != "":
		return c.restoreFromStore(ctx)
	case needsStore:
		return errors.New("--source, --as-of, --replication-factor and --config need --from URL")
	}
	partitions, err := partitionsOfDirs(c.Dirs)
	if err != nil {
		return err
	}
	logs := make([]*logfiles.Log, len(c.Dirs))
	for i, dir := range c.Dirs {
		logs[i], err = logfiles.Open(dir)
		if err != nil {
			return err
		}
		if start := logs[i].Start(); start > 0 && !c.AllowMissing {
			return fmt.Errorf("%s lacks the records before offset %d. If the topic was tiered, restore it with "+
				"--from URL. If they had been deleted, add --allow-missing", dir, start)
		}
	}
	cl, err := c.dialProducer(ctx)
	if err != nil {
		return err
	}
	defer cl.Close()
	if err := c.checkTopic(ctx, cl, partitions); err != nil {
		return err
	}
	for i, log := range logs {
		sent, err := produceRecords(ctx, cl, log.Records(), partitions[i])
		fmt.Printf("Restored %d records to %s-%d.\n", sent, c.Topic, partitions[i])
		if err != nil {
			return err
		}
	}
	return nil
}

func (c *topicRestoreCmd) dialProducer(ctx context.Context) (*kgo.Client, error) {
	return c.Dial(ctx, kgo.DefaultProduceTopic(c.Topic), kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ProducerBatchMaxBytes(c.BatchSize), kgo.MaxBufferedBytes(max(64<<20, int(c.BatchSize))))
}

// partitionsOfDirs returns the partition in the name of each directory.
func partitionsOfDirs(dirs []string) (partitions []int32, _ error) {
	seen := map[int64]string{}
	for _, dir := range dirs {
		match := partitionDirName.FindStringSubmatch(filepath.Base(dir))
		if match == nil {
			return nil, fmt.Errorf("%s has no partition in its name: rename it to <topic>-<partition>", dir)
		}
		index, err := strconv.ParseInt(match[1], 10, 32)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", dir, err)
		}
		if other, found := seen[index]; found {
			return nil, fmt.Errorf("%s and %s are both partition %d: name only one, of replicas the largest",
				other, dir, index)
		}
		seen[index], partitions = dir, append(partitions, int32(index))
	}
	return partitions, nil
}

// checkTopic returns an error if a partition is missing, or would get its records twice.
func (c *topicRestoreCmd) checkTopic(ctx context.Context, cl *kgo.Client, partitions []int32) error {
	topic, err := cluster.FindTopic(ctx, cl, c.Topic, false, partitions...)
	if err != nil {
		return fmt.Errorf("%w. Create the topic first, with as many partitions as the deleted one", err)
	}
	ends, err := admin.ListOffsets(ctx, cl, admin.LogEnd, admin.PartitionsOf(c.Topic, partitions))
	if err = errors.Join(err, ends.Error()); err != nil {
		return fmt.Errorf("list the offsets of %s: %w", c.Topic, err)
	}
	for _, index := range partitions {
		if int(index) >= len(topic.Leaders) {
			return fmt.Errorf("topic %s has %d partitions: partition %d does not exist",
				c.Topic, len(topic.Leaders), index)
		}
		if end, _ := ends.Lookup(c.Topic, index); end.Offset > 0 && !c.Append {
			return fmt.Errorf("%s-%d has records already: restore to a new topic, or add --append", c.Topic, index)
		}
	}
	return nil
}

// produceRecords produces records to a partition, and returns how many were acknowledged.
func produceRecords(
	ctx context.Context, cl *kgo.Client, records iter.Seq2[*kgo.Record, error], partition int32,
) (sent int, err error) {
	next, stop := iter.Pull2(records)
	defer stop()
	return console.ProduceAll(ctx, cl, func() (*kgo.Record, error) {
		r, err, ok := next()
		if !ok {
			return nil, io.EOF
		}
		if err == nil {
			r.Partition = partition
		}
		return r, err
	})
}
