package share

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
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// drain lets the members accept records until the group is at the end of each partition.
func (x *shareWorkload) drain() error {
	if x.LateTopic && !x.AutoCreates && !x.createDeadLetterTopic() {
		return errors.New("the dead-letter topic could not be created")
	}
	x.isDraining = true
	for _, m := range x.members {
		x.running = append(x.running, x.StartScript(func(s *client.Script) {
			m.run(s)
			m.close()
		}))
	}
	var problem error
	isDrained := x.play("share-lag", func(c *shareClient) {
		for _, t := range x.Queue {
			c.repeat(func() error {
				problem = c.checkDrained(t)
				return problem
			})
		}
	})
	x.isDraining = false
	if !x.World.RunUntil(client.SetupTimeout, x.isIdle) || !isDrained {
		return fmt.Errorf("the share group did not finish its records: %w", problem)
	}
	return nil
}

// shareOffset is the start offset and the lag of a share partition.
type shareOffset = kmsg.DescribeShareGroupOffsetsResponseGroupTopicPartition

// describeOffset requests one partition of a group, or all of them. Without a state the start offset is -1.
func (c *shareClient) describeOffset(group string, t kafka.Partition) (shareOffset, error) {
	g := kmsg.DescribeShareGroupOffsetsRequestGroup{GroupID: group}
	if c.OneIn(2) {
		g.Topics = []kmsg.DescribeShareGroupOffsetsRequestGroupTopic{{Topic: t.Topic, Partitions: []int32{t.Index}}}
	}
	req := &kmsg.DescribeShareGroupOffsetsRequest{Version: 1, Groups: []kmsg.DescribeShareGroupOffsetsRequestGroup{g}}
	resp, err := c.callCoordinator(wire.GroupKey, group, req)
	if err != nil {
		return shareOffset{}, err
	}
	for _, topic := range resp.(*kmsg.DescribeShareGroupOffsetsResponse).Groups[0].Topics {
		for _, p := range topic.Partitions {
			if topic.Topic == t.Topic && p.Partition == t.Index {
				return p, nil
			}
		}
	}
	return shareOffset{StartOffset: -1, Lag: -1}, nil
}

// checkDrained returns an error unless the group has finished all records of a partition.
func (c *shareClient) checkDrained(t kafka.Partition) error {
	got, err := c.describeOffset(c.Group.Name, t)
	if err != nil {
		return err
	}
	end, err := c.listOffset(t, checker.Latest)
	if err == nil && (got.StartOffset != end || got.Lag != 0 || end < c.KnownEnds[t]) {
		return fmt.Errorf("%v ends at %d; the group is at %d, lag %d", t.ForChecker(), end, got.StartOffset, got.Lag)
	}
	c.drainedAt[t.Index] = end
	return err
}

// check adds the records that the group must have finished, and their dead letters, to the history.
func (x *shareWorkload) check() error {
	isRead := x.play("final-queue", func(c *shareClient) {
		for _, t := range x.Queue {
			kept := c.keptRecords(t)
			c.compareDeliveries(t, kept)
			c.addSummary(checker.DeadLettersOp, t, c.readDeadLetters(t, kept))
			c.addSummary(checker.DrainedOp, t, kafka.MapEach(kept, shareRecord))
		}
	})
	if !isRead {
		return errors.New("the queue or its dead letters could not be read")
	}
	return errors.Join(x.checkAdministration(), x.checkHeldKey())
}

func (c *shareClient) addSummary(kind checker.Kind, t kafka.Partition, records []checker.ShareRecord) {
	c.History.Add(checker.Op{
		Kind: kind, Outcome: checker.OK, Process: c.NewProcess(), TP: t.ForChecker(), Invoke: c.Now(),
		Membership: checker.Membership{Group: c.Group.Name}, Shared: records, Producer: checker.Unknown,
	})
}

// keptRecords returns the records that no replica can have removed.
func (c *shareClient) keptRecords(t kafka.Partition) []record.Record {
	if c.Params.ExpiresQueue() {
		return nil
	}
	all := c.readLog(t, c.Group.ReadCommitted || c.Params.CompactsQueue()) // the cleaner removes aborted records
	latest := kafka.LatestByKey(all)
	return slices.DeleteFunc(all, func(r record.Record) bool {
		isReplaced := c.Params.CompactsQueue() && latest[string(r.Key)].Offset != r.Offset
		return isReplaced || r.Offset < c.deletedBelow[t.Index] || r.Offset >= c.drainedAt[t.Index]
	})
}

// readLog returns the records of a partition.
func (c *shareClient) readLog(t kafka.Partition, onlyCommitted bool) []record.Record {
	l := &kafka.CommittedLog{Partition: t, Codecs: c.codecs}
	c.repeat(func() error {
		start, startErr := c.listOffset(t, checker.Earliest)
		end, endErr := c.listOffset(t, checker.Latest)
		for l.End = max(l.End, start); l.End < end; {
			req, from := kafka.WaitingFetch(t, l.End), l.End
			req.MaxWaitMillis = 500
			if onlyCommitted {
				req.IsolationLevel = 1
			}
			resp, err := c.callLeader(t, req)
			if err != nil {
				return err
			}
			for _, topic := range resp.(*kmsg.FetchResponse).Topics {
				l.Add(&topic.Partitions[0])
			}
			if l.End == from {
				return errors.New("no intact batch")
			}
		}
		return errors.Join(startErr, endErr)
	})
	return l.Records
}

// readDeadLetters returns the records of a partition that have dead letters, and compares these with the kept ones.
func (c *shareClient) readDeadLetters(t kafka.Partition, kept []record.Record) (all []checker.ShareRecord) {
	for c.CommittedImage() == nil {
		c.script.Sleep(client.RetryAfter)
	}
	topic := c.CommittedImage().Topic(workload.DeadLetterTopic)
	if topic == nil {
		return nil
	}
	target := kafka.Partition{Topic: topic.Name, TopicID: topic.ID, Index: t.Index % int32(len(topic.Partitions))}
	for _, letter := range c.readLog(target, false) {
		own, added := splitDeadLetter(letter)
		offset, err := strconv.ParseInt(added["offset"], 10, 64)
		isOnTime := c.IsStoredTime(letter.Timestamp, world.WallStart, c.WallClock())
		if err != nil || added["topic"] != t.Topic || added["group"] != c.Group.Name || !isOnTime {
			c.ReportError("dead-letter: one has the headers %s and the timestamp %d", letter.Headers, letter.Timestamp)
			break
		}
		if added["partition"] != fmt.Sprint(t.Index) {
			continue
		}
		all = append(all, checker.ShareRecord{Offset: offset})
		if i := slices.IndexFunc(kept, func(r record.Record) bool { return r.Offset == offset }); i >= 0 {
			c.compareDeadLetter(own, added["omitted"], kept[i])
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

// compareDeadLetter checks that a letter has all that it should copy. Only a large value may be omitted.
func (c *shareClient) compareDeadLetter(letter record.Record, omitted string, original record.Record) {
	want := record.Record{Headers: original.Headers}
	if c.CopiesRecords {
		want.Key, want.Value = original.Key, original.Value
	}
	if omitted == "value" && len(want.Value) >= largeValueBytes {
		want.Value, omitted = nil, ""
	}
	if omitted != "" || !kafka.IsSameRecord(letter, want) {
		c.ReportError("dead-letter: that of offset %d has %+v and omits %q, instead of %+v",
			original.Offset, letter, omitted, want)
	}
}
