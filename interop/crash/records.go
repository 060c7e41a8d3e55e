package main

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Sizes of values. Large ones are above odradek.journal.batch.bytes.
const small, large = 700, 5000

// outcome is what a client knows of a record that it has sent.
type outcome int

const (
	unknown   outcome = iota // it may be in the log or not
	committed                // acknowledged, and not in an open transaction
	hidden                   // in a transaction whose commit was not requested, or truncated
)

type sentRecord struct {
	*kgo.Record
	offset  int64
	outcome outcome
}

// partition is what was sent to the only partition of a topic.
type partition struct {
	topic              string
	records            []sentRecord
	minStart, maxStart int64
	isCompacted        bool
	// mayLag says that committed records may appear some time after the start: with replicas and transactions.
	mayLag bool
}

// promise makes the current contents of a partition a claim.
func (r *recorder) promise(p *partition) {
	current := *p
	current.records = slices.Clone(p.records)
	r.expect("topic "+p.topic, current.verify)
}

// newRecord returns a record with one of three keys. Timestamps are a minute apart, so that segment.ms counts records.
func (p *partition) newRecord(size int) *kgo.Record {
	n := len(p.records)
	return &kgo.Record{
		Topic: p.topic, Key: fmt.Append(nil, "key", n%3),
		Value:     bytes.Repeat(fmt.Appendf(nil, "%-15.15s%4d;", p.topic, n), size/20),
		Timestamp: time.Now().Add(time.Duration(n-1000) * time.Minute),
	}
}

// setOutcome changes the outcome of the last n records.
func (r *recorder) setOutcome(p *partition, n int, o outcome) {
	for i := max(0, len(p.records)-n); i < len(p.records); i++ {
		p.records[i].outcome = o
	}
	r.promise(p)
}

// produce sends records, each after the acknowledgement of the previous one.
func (r *recorder) produce(p *partition, sizes ...int) {
	for _, size := range sizes {
		r.send(r.client, p, size, unknown)
		r.setOutcome(p, 1, committed)
	}
}

func (r *recorder) send(client *kgo.Client, p *partition, size int, o outcome) {
	record := p.newRecord(size)
	p.records = append(p.records, sentRecord{Record: record, offset: -1})
	r.setOutcome(p, 1, o)
	r.do("produce to "+p.topic, func(ctx context.Context) error {
		acked, err := client.ProduceSync(ctx, new(*record)).First()
		p.records[len(p.records)-1].offset = acked.Offset
		return err
	})
}

// verify reads the partition, and compares it with what was sent.
func (p *partition) verify(ctx context.Context, c *cluster) error {
	leader, id, err := c.leaderOf(ctx, p.topic)
	if err != nil {
		return err
	}
	start, found, err := read(ctx, leader, p.topic, id)
	if err != nil {
		return err
	}
	found = slices.DeleteFunc(found, func(r *kgo.Record) bool { return string(r.Key) == probeKey })
	if err := p.compare(start, found); err != nil {
		return err
	}
	if err := checkTimestamps(ctx, leader, found); err != nil {
		return err
	}
	if err := checkProducers(ctx, leader, found); err != nil {
		return err
	}
	return p.probe(ctx, c, found)
}

// probeKey is the key of the records that checks write. They ignore them when they read.
const probeKey = "probe"

// probe writes a record, which must get a new offset and a new producer id.
func (p *partition) probe(ctx context.Context, c *cluster, found []*kgo.Record) error {
	got, err := c.client.ProduceSync(ctx, &kgo.Record{Topic: p.topic, Key: []byte(probeKey)}).First()
	isNotOlder := func(s sentRecord) bool { return s.outcome == committed && s.offset >= got.Offset }
	switch {
	case err != nil:
		return fmt.Errorf("produce: %w", err)
	case slices.ContainsFunc(p.records, isNotOlder):
		return fmt.Errorf("%w offset %d of a new record: it was used before", errWrong, got.Offset)
	case slices.ContainsFunc(found, func(r *kgo.Record) bool { return r.ProducerID == got.ProducerID }):
		return fmt.Errorf("%w id %d of a new producer: it was used before", errWrong, got.ProducerID)
	}
	return nil
}

// compare returns an error unless the records of a log are those that were sent.
func (p *partition) compare(start int64, found []*kgo.Record) error {
	if start < p.minStart || start > p.maxStart {
		return fmt.Errorf("%w start %d, instead of %d to %d", errWrong, start, p.minStart, p.maxStart)
	}
	isFound, lastOfKey := map[int]bool{}, map[string]int{}
	for _, got := range found {
		i := slices.IndexFunc(p.records, func(s sentRecord) bool {
			return bytes.Equal(s.Value, got.Value) && bytes.Equal(s.Key, got.Key)
		})
		if i < 0 || isFound[i] || p.records[i].outcome == hidden ||
			(p.records[i].offset >= 0 && p.records[i].offset != got.Offset) {
			return fmt.Errorf("%w record at offset %d: %.20q", errWrong, got.Offset, got.Value)
		}
		isFound[i], lastOfKey[string(got.Key)] = true, i
	}
	for i, s := range p.records {
		isReplaced := p.isCompacted && lastOfKey[string(s.Key)] > i
		if s.outcome != committed || s.offset < start || isFound[i] || isReplaced {
			continue
		}
		err := fmt.Errorf("the acknowledged record at offset %d is missing", s.offset)
		if p.mayLag {
			return err
		}
		return fmt.Errorf("%w: %w", errWrong, err)
	}
	return nil
}
