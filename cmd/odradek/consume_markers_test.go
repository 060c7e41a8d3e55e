package main

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

func TestConsumersCommitTheMarkerAfterTheirLastRecord(t *testing.T) {
	addr := startNode(t, "group.initial.rebalance.delay.ms=0", "offsets.topic.num.partitions=1",
		"transaction.state.log.num.partitions=1")
	at := odradekCLI(addr)
	at.mustRun(t, "", "topic", "create", "-t", "a")
	cl, err := kgo.NewClient(kgo.SeedBrokers(addr), kgo.TransactionalID("x"), kgo.DefaultProduceTopic("a"))
	requireNoError(t, err)
	defer cl.Close()
	for range 2 { // the second transaction begins after the marker of the first
		requireNoError(t, cl.BeginTransaction())
		requireNoError(t, cl.ProduceSync(t.Context(), kgo.StringRecord("1"), kgo.StringRecord("2")).FirstErr())
		requireNoError(t, cl.EndTransaction(t.Context(), kgo.TryCommit))
	}
	mustRunTool(t, addr, "", "kafka-console-consumer --topic a --group two --from-beginning --max-messages 2")
	mustRunTool(t, addr, "", "kafka-console-consumer --topic a --group one --from-beginning --max-messages 1")
	at.mustRun(t, "", "consume", "-t", "a", "--from-beginning", "-c", "2", "--group", "own")
	for group, want := range map[string]int64{"one": 1, "two": 3, "own": 3} {
		offsets, err := kadm.NewClient(cl).FetchOffsets(t.Context(), group)
		requireNoError(t, err)
		if got := offsets["a"][0].At; got != want {
			t.Errorf("group %s has committed %d, want %d", group, got, want)
		}
	}
}
