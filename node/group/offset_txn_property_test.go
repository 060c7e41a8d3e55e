package group

import (
	"reflect"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"
)

// txnModel is what offsets in transactions must look like: for each partition, the commits in their
// order. The offset is that of the last commit that does not belong to an open or aborted transaction.
type txnModel map[groupPartition][]modelCommit

type modelCommit struct {
	offset   int64
	producer int64 // of the open transaction; 0: none
}

// end ends the transaction of a producer.
func (m txnModel) end(producer int64, commit bool) {
	for at, commits := range m {
		var rest []modelCommit
		for _, c := range commits {
			switch {
			case c.producer != producer:
				rest = append(rest, c)
			case commit:
				rest = append(rest, modelCommit{offset: c.offset})
			}
		}
		m[at] = rest
	}
}

// read returns the offset of a partition, and whether a transaction has another one.
func (m txnModel) read(at groupPartition) (offset int64, pending bool) {
	offset = -1
	for _, c := range m[at] {
		if c.producer != 0 {
			pending = true
		} else {
			offset = c.offset
		}
	}
	return offset, pending
}

// expire removes the offsets that no transaction is about to replace.
func (m txnModel) expire() {
	for at := range m {
		if _, pending := m.read(at); !pending {
			delete(m, at)
		}
	}
}

// deleteGroup removes all offsets of a group.
func (m txnModel) deleteGroup(group string) {
	for at := range m {
		if at.group == group {
			delete(m, at)
		}
	}
}

// txnHarness runs transactions of several producers, and compares the offsets with a txnModel.
type txnHarness struct {
	*harness
	model  txnModel
	offset int64 // the last one committed
}

func TestOffsetsInTransactionsMatchTheirModel(t *testing.T) { rapid.Check(t, checkTxnOffsets) }

func checkTxnOffsets(t *rapid.T) {
	h := &txnHarness{harness: newHarness(t), model: txnModel{}}
	h.createTopic("t", 2)
	anyPartition := func(t *rapid.T) groupPartition {
		return groupPartition{
			rapid.SampledFrom([]string{"g", "h"}).Draw(t, "group"), topicPartition{
				"t", rapid.Int32Range(0, 1).Draw(t, "partition"),
			},
		}
	}
	anyProducer := func(t *rapid.T) int64 { return rapid.Int64Range(1, 3).Draw(t, "producer") }
	t.Repeat(map[string]func(*rapid.T){
		"commit":                func(t *rapid.T) { h.commit(anyPartition(t), 0) },
		"commit in transaction": func(t *rapid.T) { h.commit(anyPartition(t), anyProducer(t)) },
		"end": func(t *rapid.T) {
			producer, commit := anyProducer(t), rapid.Bool().Draw(t, "commit")
			for range rapid.IntRange(1, 2).Draw(t, "attempts") { // a marker may come again
				h.endTxn(producer, commit)
			}
			h.model.end(producer, commit)
		},
		"delete offset": func(t *rapid.T) { h.deleteOffset(anyPartition(t)) },
		"delete group": func(t *rapid.T) {
			group := anyPartition(t).group
			h.deleteGroup(group)
			h.model.deleteGroup(group)
		},
		"expire": func(*rapid.T) {
			h.advance(h.config.OffsetsRetention + 2*h.config.OffsetsRetentionCheckInterval)
			h.model.expire()
		},
		"wait": func(*rapid.T) { h.advance(2 * time.Millisecond) },
		"load": func(*rapid.T) { h.loadCoordinator() },
		"":     func(t *rapid.T) { h.check(t) },
	})
}

// commit commits the next offset, in the transaction of a producer unless that is 0.
func (h *txnHarness) commit(at groupPartition, producer int64) {
	h.offset++
	if producer == 0 {
		h.commitOffset(at.group, "t", at.partition, h.offset)
	} else {
		h.commitInTxn(at.group, producer, at.partition, h.offset)
	}
	h.model[at] = append(h.model[at], modelCommit{h.offset, producer})
}

func (h *txnHarness) deleteOffset(at groupPartition) {
	req := kmsg.NewPtrOffsetDeleteRequest()
	req.Group = at.group
	req.Topics = []kmsg.OffsetDeleteRequestTopic{
		{Topic: "t", Partitions: []kmsg.OffsetDeleteRequestTopicPartition{{Partition: at.partition}}},
	}
	roundTrip[*kmsg.OffsetDeleteResponse](h.harness, req)
	delete(h.model, at)
}

// check compares the offsets with the model, and the coordinator with one that replays the log.
func (h *txnHarness) check(t *rapid.T) {
	for _, group := range []string{"g", "h"} {
		for partition := range int32(2) {
			at := groupPartition{group, topicPartition{"t", partition}}
			want, pending := h.model.read(at)
			if got, err := h.fetchOffset(group, partition, false); got != want || err != nil {
				t.Fatalf("%v is %d, %v instead of %d", at, got, err, want)
			}
			if _, err := h.fetchOffset(group, partition, true); (err == kerr.UnstableOffsetCommit) != pending {
				t.Fatalf("%v: %v, although its offset is pending: %v", at, err, pending)
			}
			if (pending || want >= 0) && h.groupState(group) != "Empty" {
				t.Fatalf("group %s with offsets is %s", group, h.groupState(group))
			}
		}
	}
	if err := h.checkReplay(); err != nil {
		t.Fatal(err)
	}
	if len(h.c.offsets.byGroup)+len(h.c.offsets.pending.offsets) == 0 &&
		!reflect.DeepEqual(h.c.offsets.countByTopic, map[topicKey]int{}) {
		t.Fatalf("there are no offsets, but %v", h.c.offsets.countByTopic)
	}
}
