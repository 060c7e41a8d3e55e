package workload

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/node/record"
	"odradek/node/wire"
	"odradek/sim/world"
)

// drain lets the members accept records until the group is at the end of each partition.
func (x *shareWorkload) drain() error {
	if x.LateTopic && !x.AutoCreates && !x.createDeadLetterTopic() {
		return errors.New("the dead-letter topic could not be created")
	}
	x.isDraining = true
	for _, m := range x.members {
		x.running = append(x.running, x.startScript(func(s *script) {
			m.run(s)
			m.close()
		}))
	}
	var problem error
	isDrained := x.play("share-lag", func(c *shareClient) {
		for _, t := range x.queue {
			c.repeat(func() error {
				problem = c.checkDrained(t)
				return problem
			})
		}
	})
	x.isDraining = false
	if !x.w.RunUntil(setupTimeout, x.isIdle) || !isDrained {
		return fmt.Errorf("the share group did not finish its records: %w", problem)
	}
	return nil
}

// shareOffset is the start offset and the lag of a share partition.
type shareOffset = kmsg.DescribeShareGroupOffsetsResponseGroupTopicPartition

// describeOffset requests one partition of a group, or all of them. Without a state the start offset is -1.
func (c *shareClient) describeOffset(group string, t topicPartition) (shareOffset, error) {
	g := kmsg.DescribeShareGroupOffsetsRequestGroup{GroupID: group}
	if c.oneIn(2) {
		g.Topics = []kmsg.DescribeShareGroupOffsetsRequestGroupTopic{{Topic: t.topic, Partitions: []int32{t.index}}}
	}
	req := &kmsg.DescribeShareGroupOffsetsRequest{Version: 1, Groups: []kmsg.DescribeShareGroupOffsetsRequestGroup{g}}
	resp, err := c.callCoordinator(wire.GroupKey, group, req)
	if err != nil {
		return shareOffset{}, err
	}
	for _, topic := range resp.(*kmsg.DescribeShareGroupOffsetsResponse).Groups[0].Topics {
		for _, p := range topic.Partitions {
			if topic.Topic == t.topic && p.Partition == t.index {
				return p, nil
			}
		}
	}
	return shareOffset{StartOffset: -1, Lag: -1}, nil
}

// checkDrained returns an error unless the group has finished all records of a partition.
func (c *shareClient) checkDrained(t topicPartition) error {
	got, err := c.describeOffset(c.Group.Name, t)
	if err != nil {
		return err
	}
	end, err := c.listOffset(t, checker.Latest)
	if err == nil && (got.StartOffset != end || got.Lag != 0 || end < c.knownEnds[t]) {
		return fmt.Errorf("%v ends at %d; the group is at %d, lag %d", t.forChecker(), end, got.StartOffset, got.Lag)
	}
	c.drainedAt[t.index] = end
	return err
}

// check adds the records that the group must have finished, and their dead letters, to the history.
func (x *shareWorkload) check() error {
	isRead := x.play("final-queue", func(c *shareClient) {
		for _, t := range x.queue {
			kept := c.keptRecords(t)
			c.addSummary(checker.DeadLettersOp, t, c.readDeadLetters(t, kept))
			c.addSummary(checker.DrainedOp, t, mapEach(kept, shareRecord))
		}
	})
	if !isRead {
		return errors.New("the queue or its dead letters could not be read")
	}
	return x.checkAdministration()
}

func (c *shareClient) addSummary(kind checker.Kind, t topicPartition, records []checker.ShareRecord) {
	c.history.Add(checker.Op{
		Kind: kind, Outcome: checker.OK, Process: c.newProcess(), TP: t.forChecker(), Invoke: c.now(),
		Membership: checker.Membership{Group: c.Group.Name}, Shared: records, Producer: checker.Unknown,
	})
}

// keptRecords returns the records that no replica can have removed.
func (c *shareClient) keptRecords(t topicPartition) []record.Record {
	if c.params.expiresQueue() {
		return nil
	}
	all := c.readLog(t, c.Group.ReadCommitted || c.params.compactsQueue()) // the cleaner removes aborted records
	latest := latestByKey(all)
	return slices.DeleteFunc(all, func(r record.Record) bool {
		isReplaced := c.params.compactsQueue() && latest[string(r.Key)].Offset != r.Offset
		return isReplaced || r.Offset < c.deletedBelow[t.index] || r.Offset >= c.drainedAt[t.index]
	})
}

// readLog returns the records of a partition.
func (c *shareClient) readLog(t topicPartition, onlyCommitted bool) []record.Record {
	l := &committedLog{topicPartition: t, codecs: c.codecs}
	c.repeat(func() error {
		start, startErr := c.listOffset(t, checker.Earliest)
		end, endErr := c.listOffset(t, checker.Latest)
		for l.end = max(l.end, start); l.end < end; {
			req, from := waitingFetch(t, l.end), l.end
			req.MaxWaitMillis = 500
			if onlyCommitted {
				req.IsolationLevel = 1
			}
			resp, err := c.callLeader(t, req)
			if err != nil {
				return err
			}
			for _, topic := range resp.(*kmsg.FetchResponse).Topics {
				l.add(&topic.Partitions[0])
			}
			if l.end == from {
				return errors.New("no intact batch")
			}
		}
		return errors.Join(startErr, endErr)
	})
	return l.records
}

// readDeadLetters returns the records of a partition that have dead letters, and compares these with the kept ones.
func (c *shareClient) readDeadLetters(t topicPartition, kept []record.Record) (all []checker.ShareRecord) {
	for c.committedImage() == nil {
		c.script.sleep(retryAfter)
	}
	topic := c.committedImage().Topic(deadLetterTopic)
	if topic == nil {
		return nil
	}
	target := topicPartition{topic.Name, topic.ID, t.index % int32(len(topic.Partitions))}
	for _, letter := range c.readLog(target, false) {
		own, added := splitDeadLetter(letter)
		offset, err := strconv.ParseInt(added["offset"], 10, 64)
		isOnTime := !c.hasExactClocks() || (world.WallStart <= letter.Timestamp && letter.Timestamp <= c.wallClock())
		if err != nil || added["topic"] != t.topic || added["group"] != c.Group.Name || !isOnTime {
			c.reportError("dead-letter: one has the headers %s and the timestamp %d", letter.Headers, letter.Timestamp)
			break
		}
		if added["partition"] != fmt.Sprint(t.index) {
			continue
		}
		all = append(all, checker.ShareRecord{Offset: offset})
		if i := slices.IndexFunc(kept, func(r record.Record) bool { return r.Offset == offset }); i >= 0 {
			c.compareDeadLetter(own, kept[i])
		}
	}
	return all
}

// splitDeadLetter returns a dead letter without the headers that the broker has added, and these by their last names.
func splitDeadLetter(letter record.Record) (own record.Record, added map[string]string) {
	own, added = record.Record{Key: letter.Key, Value: letter.Value}, map[string]string{}
	for _, h := range letter.Headers {
		if name, isAdded := strings.CutPrefix(h.Key, "__dlq.errors."); isAdded {
			added[name] = string(h.Value)
		} else {
			own.Headers = append(own.Headers, h)
		}
	}
	return own, added
}

func (c *shareClient) compareDeadLetter(letter, original record.Record) {
	want := record.Record{Headers: original.Headers}
	if c.CopiesRecords {
		want.Key, want.Value = original.Key, original.Value
	}
	if !isSameRecord(letter, want) {
		c.reportError("dead-letter: that of offset %d has %+v instead of %+v", original.Offset, letter, want)
	}
}
