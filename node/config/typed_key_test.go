package config

import (
	"fmt"
	"testing"
	"time"
)

func TestKeysWithoutAFieldCanBeRead(t *testing.T) {
	b := mustLoad(t, "group.max.size=7\nlog.cleaner.enable=false\nlog.cleaner.io.buffer.load.factor=0.25\n"+
		"offsets.retention.minutes=+3")
	if n := b.Int(GroupMaxSize); n != 7 {
		t.Error(n)
	}
	if _, ok := b.OptionalInt(LeaderReplicationThrottledRate); ok {
		t.Error("a number that is null")
	}
	if d := b.Duration(OffsetsRetentionMinutes); d != 3*time.Minute {
		t.Error(d)
	}
	if b.Bool(LogCleanerEnable) || b.Float(LogCleanerIOBufferLoadFactor) != 0.25 || b.Text(ReplicaSelectorClass) != "" {
		t.Error("wrong values")
	}
	if l := b.List(listKey("group.consumer.assignors")); len(l) != 2 || b.List(listKey("log.dirs")) != nil {
		t.Error(l)
	}
}

func TestATypedKeyMustMatchItsTable(t *testing.T) {
	for _, name := range []string{"no.such.key", "log.cleaner.enable", "log.retention.minutes"} {
		t.Run(name, func(t *testing.T) {
			defer func() {
				if recover() == nil {
					t.Error("it was accepted as a number that is never null")
				}
			}()
			intKey(name)
		})
	}
}

func TestAKeyOfAGroupIsPrintedAsItsName(t *testing.T) {
	if text := fmt.Sprint(DeadLetterTopicName); text != "errors.deadletterqueue.topic.name" {
		t.Error(text)
	}
}
