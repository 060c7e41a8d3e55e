package replicas

import (
	"testing"

	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/meta"
)

// journalTopicKey is the partition that has the name of the journal of shard 1.
var journalTopicKey = meta.PartitionKey{Topic: env.UUID{1}, Index: 1}

// newSetWithJournalTopic returns a Set that is not open, and the records that create meta.JournalTopic.
func newSetWithJournalTopic(t *testing.T) (*Set, []meta.Record) {
	s := newSet(t)
	records := []meta.Record{&meta.TopicRecord{Name: meta.JournalTopic, TopicID: journalTopicKey.Topic}}
	for i := range int32(2) {
		nodes := []int32{s.shard.nodeID()}
		records = append(records, &meta.PartitionRecord{TopicID: journalTopicKey.Topic, PartitionID: i,
			Replicas: nodes, ISR: nodes, Leader: s.shard.nodeID()})
	}
	return s, records
}

func TestJournalsGetOtherNamesIfATopicHasTheirs(t *testing.T) {
	s, records := newSetWithJournalTopic(t)
	s.Open(&logdir.Startup{Dirs: []*logdir.Dir{{Path: "d"}}, Records: records, Version: 2,
		OldJournals: map[string]logdir.JournalEnds{"d": {}}})
	if !s.Get(journalTopicKey).jobs.has(jobAwaitName) {
		t.Error("the log may be opened while an old journal has its name")
	}
	s.StartJournals("d")
	if s.Get(journalTopicKey).jobs.has(jobAwaitName) {
		t.Error("the log is not opened after the old journals are deleted")
	}
	for _, e := range s.Out.Take() {
		if d, ok := e.(*env.Disk); ok && d.Kind == env.Open && d.Path == "d/odradek-journal-1.wal" {
			return
		}
	}
	t.Error("no journal with another name is created")
}

func TestNewTopicWithTheNameOfTheJournalsIsNotOpened(t *testing.T) {
	s, records := newSetWithJournalTopic(t)
	s.Open(&logdir.Startup{Dirs: []*logdir.Dir{{Path: "d"}}, Version: -1})
	s.Replay(0, records, func() {})
	s.StartJournals("d")
	if !s.Get(journalTopicKey).jobs.has(jobAwaitName) {
		t.Error("the log may be opened, or deleted, although the journal has its name")
	}
}
