package maelstrom

import (
	"regexp"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
)

func TestAnErrorThatMayComeAfterTheAppendLeavesItsFateOpen(t *testing.T) {
	for err, want := range map[*kerr.Error]appendStatus{
		kerr.NotEnoughReplicas:            notAppended,
		kerr.NotEnoughReplicasAfterAppend: uncertain,
		kerr.NotLeaderForPartition:        uncertain,
		kerr.RequestTimedOut:              uncertain,
		kerr.KafkaStorageError:            uncertain,
		kerr.UnknownTopicOrPartition:      notAppended,
		kerr.LeaderNotAvailable:           notAppended,
		kerr.OutOfOrderSequenceNumber:     notAppended,
		kerr.DuplicateSequenceNumber:      uncertain,
		kerr.UnknownServerError:           uncertain,
		kerr.MessageTooLarge:              rejected,
		kerr.InvalidRecord:                rejected,
	} {
		if got := appendStatusOf(err); got != want {
			t.Errorf("%v: %d", err, got)
		}
	}
	if appendStatusOf(nil) != appended {
		t.Error("no error is an error")
	}
}

// validTopicName matches the topic names that Kafka allows.
var validTopicName = regexp.MustCompile(`^[a-zA-Z0-9._-]+$`)

func TestEveryKeyHasATopicOfItsOwnThatKafkaCanHave(t *testing.T) {
	seen := map[string]string{}
	for _, key := range []string{"", "1", "a.b", "a_b", "ä", "key.1", "..", string(make([]byte, 300)), "digest.1"} {
		topic := topicForKey(key)
		if previous, twice := seen[topic]; twice || len(topic) > 249 || !validTopicName.MatchString(topic) {
			t.Errorf("%q is kept in %q, as is %q", key, topic, previous)
		}
		seen[topic] = key
	}
}
