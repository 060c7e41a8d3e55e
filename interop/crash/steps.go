package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Configs of topics with short segments.
const (
	threePerSegment = "segment.ms=150000"
	fewPerSegment   = "segment.index.bytes=48" // also with markers of transactions, whose timestamps are the real time
)

// create creates a topic with one replica, on node 1.
func (r *recorder) create(topic string, configs ...string) *partition {
	return r.createOn([]int32{1}, topic, configs...)
}

func (r *recorder) createOn(replicas []int32, topic string, configs ...string) *partition {
	wanted := kmsg.CreateTopicsRequestTopic{
		Topic: topic, NumPartitions: -1, ReplicationFactor: -1,
		ReplicaAssignment: []kmsg.CreateTopicsRequestTopicReplicaAssignment{{Replicas: replicas}},
	}
	for _, config := range configs {
		name, value, _ := strings.Cut(config, "=")
		wanted.Configs = append(wanted.Configs, kmsg.CreateTopicsRequestTopicConfig{Name: name, Value: &value})
	}
	r.retry("create "+topic, func(ctx context.Context) error {
		request := kmsg.NewPtrCreateTopicsRequest()
		request.Topics = append(request.Topics, wanted)
		response, err := request.RequestWith(ctx, r.client)
		if err != nil || len(response.Topics) != 1 {
			return cmp.Or(err, errors.New("the response lacks the topic"))
		}
		return kerr.ErrorForCode(response.Topics[0].ErrorCode)
	})
	p := &partition{topic: topic, mayLag: len(replicas) > 1}
	r.promise(p)
	return p
}

func (r *recorder) configure(p *partition, name, value string) {
	r.retry("set "+name, func(ctx context.Context) error {
		results, err := r.admin.AlterTopicConfigs(ctx, []kadm.AlterConfig{{Name: name, Value: &value}}, p.topic)
		for _, result := range results {
			err = cmp.Or(err, result.Err)
		}
		return err
	})
}

func offsetOf(p *partition, offset int64) kadm.Offsets {
	offsets := kadm.Offsets{}
	offsets.AddOffset(p.topic, 0, offset, -1)
	return offsets
}

func (r *recorder) deleteRecords(p *partition, before int64) {
	p.maxStart = before
	r.promise(p)
	r.retry("delete records", func(ctx context.Context) error {
		results, err := r.admin.DeleteRecords(ctx, offsetOf(p, before))
		return cmp.Or(err, results.Error())
	})
	p.minStart = before
	r.promise(p)
}

func (r *recorder) deleteTopic(p *partition) {
	r.expect("topic "+p.topic, nil)
	r.do("delete "+p.topic, func(ctx context.Context) error {
		_, err := r.admin.DeleteTopic(ctx, p.topic)
		return err
	})
	r.client.PurgeTopicsFromClient(p.topic)
	r.expect("topic "+p.topic, func(ctx context.Context, c *cluster) error {
		topics, err := c.admin.ListTopics(ctx)
		if err == nil && topics.Has(p.topic) {
			return errors.New("the deleted topic exists")
		}
		return err
	})
}

// commit commits an offset that is higher than the last one.
func (r *recorder) commit(p *partition, last, offset int64) {
	isAtLeast := func(lowest int64) claim {
		return func(ctx context.Context, c *cluster) error {
			offsets, err := c.admin.FetchOffsets(ctx, "readers")
			if err := cmp.Or(err, offsets.Error()); err != nil {
				return err
			}
			if got, _ := offsets.Lookup(p.topic, 0); got.At != lowest && got.At != offset {
				return fmt.Errorf("%w offset %d, instead of %d or %d", errWrong, got.At, lowest, offset)
			}
			return nil
		}
	}
	if last > 0 {
		r.expect("offsets", isAtLeast(last))
	}
	r.retry("commit", func(ctx context.Context) error {
		return r.admin.CommitAllOffsets(ctx, "readers", offsetOf(p, offset))
	})
	r.expect("offsets", isAtLeast(offset))
}

// withClient runs steps with a further client.
func (r *recorder) withClient(steps func(*kgo.Client), options ...kgo.Opt) {
	client, err := r.dial(options...)
	r.err = cmp.Or(r.err, err)
	if err == nil {
		defer client.Close()
		steps(client)
	}
}

// transact writes a record to each partition in one transaction.
func (r *recorder) transact(client *kgo.Client, end kgo.TransactionEndTry, partitions ...*partition) {
	r.do("begin a transaction", func(context.Context) error { return client.BeginTransaction() })
	setOutcome := func(o outcome) {
		for _, p := range partitions {
			if end == kgo.TryCommit {
				r.setOutcome(p, 1, o)
			}
		}
	}
	for _, p := range partitions {
		p.mayLag = true
		r.send(client, p, small, hidden)
	}
	setOutcome(unknown)
	r.do("end a transaction", func(ctx context.Context) error { return client.EndTransaction(ctx, end) })
	setOutcome(committed)
}

// flipBit damages the middle of a file.
func flipBit(path string) error {
	data, err := os.ReadFile(path)
	if err != nil || len(data) == 0 {
		return cmp.Or(err, errors.New("the file is empty"))
	}
	data[len(data)/2] ^= 1
	return os.WriteFile(path, data, 0o644)
}

// filesHave returns the claim that the files that match a pattern have all records of a partition.
func filesHave(pattern string, p *partition) claim {
	records := p.records
	return func(_ context.Context, c *cluster) error {
		all, err := c.readAll(pattern)
		for _, record := range records {
			if !bytes.Contains(all, record.Value) {
				return cmp.Or(err, fmt.Errorf("%s lacks the record at offset %d", pattern, record.offset))
			}
		}
		return err
	}
}

// filesLack returns the claim that the files that match a pattern have none of some records.
func filesLack(pattern string, records []sentRecord) claim {
	return func(_ context.Context, c *cluster) error {
		all, err := c.readAll(pattern)
		for _, record := range records {
			if bytes.Contains(all, record.Value) {
				return fmt.Errorf("%s has the removed record %.20q", pattern, record.Value)
			}
		}
		return err
	}
}

// hasTopicID returns the claim that the directory of a partition names its topic.
func hasTopicID(dir string) claim {
	return func(_ context.Context, c *cluster) error {
		text, err := c.readAll(dir + "/partition.metadata")
		if err == nil && !bytes.Contains(text, []byte("topic_id: ")) {
			return fmt.Errorf("%s has no topic id", dir)
		}
		return err
	}
}

// readAll returns the contents of the files that match a pattern.
func (c *cluster) readAll(pattern string) (all []byte, _ error) {
	names, err := filepath.Glob(c.path(pattern))
	for _, name := range names {
		data, readErr := os.ReadFile(name)
		all, err = append(all, data...), cmp.Or(err, readErr)
	}
	return all, err
}

// succeeds returns the claim that commands succeed on a node.
func succeeds(id int, lines ...string) claim {
	return func(ctx context.Context, c *cluster) error {
		for _, line := range lines {
			if err := c.run(ctx, id, line); err != nil {
				return fmt.Errorf("%w: %w", errWrong, err)
			}
		}
		return nil
	}
}
