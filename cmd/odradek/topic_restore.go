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

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/console"
	"odradek/cmd/odradek/internal/logfiles"
)

// topicRestoreCmd produces the records in the directories of partitions to the same partitions of a topic.
type topicRestoreCmd struct {
	cluster.Flags
	Topic     string   `arg:"" help:"The topic to produce to. It must exist."`
	Dirs      []string `arg:"" name:"directory" help:"One directory for each partition: <topic>-<partition>..."`
	Append    bool     `help:"Produce to partitions that have records, too."`
	BatchSize int32    `help:"Maximum size of a batch in bytes: max.message.bytes of the topic." default:"1048588"`
}

// partitionDirName matches the end of a partition's directory name, also after a node has renamed it.
var partitionDirName = regexp.MustCompile(`-(\d+)(\.[0-9a-f]{32}(\.\d+)?-(delete|stray))?$`)

// Run checks all directories and the topic before it produces anything.
func (c *topicRestoreCmd) Run() error {
	ctx, cancel := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer cancel()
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
	}
	cl, err := c.Dial(ctx, kgo.DefaultProduceTopic(c.Topic), kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ProducerBatchMaxBytes(c.BatchSize), kgo.MaxBufferedBytes(max(64<<20, int(c.BatchSize))))
	if err != nil {
		return err
	}
	defer cl.Close()
	if err := c.checkTopic(ctx, cl, partitions); err != nil {
		return err
	}
	for i, log := range logs {
		sent, err := produceLog(ctx, cl, log, partitions[i])
		fmt.Printf("Restored %d records to %s-%d.\n", sent, c.Topic, partitions[i])
		if err != nil {
			return err
		}
	}
	return nil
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
	topic, err := cluster.FindTopic(ctx, cl, c.Topic, false)
	if err != nil {
		return fmt.Errorf("%w. Create the topic first, with as many partitions as the deleted one", err)
	}
	ends, err := kadm.NewClient(cl).ListEndOffsets(ctx, c.Topic)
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

// produceLog produces the records of a log to a partition, and returns how many were acknowledged.
func produceLog(ctx context.Context, cl *kgo.Client, log *logfiles.Log, partition int32) (sent int, err error) {
	next, stop := iter.Pull2(log.Records())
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
