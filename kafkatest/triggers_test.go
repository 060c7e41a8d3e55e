package kafkatest_test

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/kafkatest"
)

func TestACrashWhileFollowersLagLosesOnlyAWriteThatTheLeaderAloneAcknowledged(t *testing.T) {
	for acks, want := range map[kgo.Acks][]string{kgo.LeaderAck(): {"a", "c"}, kgo.AllISRAcks(): {"a", "b", "c"}} {
		simulate(t, func(t *testing.T, cluster *kafkatest.Cluster) {
			client := cluster.Client(
				kgo.DefaultProduceTopic("out"), kgo.DisableIdempotentWrite(), kgo.RequiredAcks(acks))
			cluster.Inject("from 0s to 1s on request:Produce node all lag 1s; at 0s on ack:Produce node any crash 1s")
			produce(cluster, "out", "a") // the inputs of a test trigger nothing
			time.Sleep(5 * time.Second)
			send(t, client, "b", nil)
			produce(cluster, "out", "c")
			wantValues(t, cluster, "out", want...)
		})
	}
}

func TestAKilledApplicationWritesNothingMoreAndStartsAgain(t *testing.T) {
	simulate(t, func(t *testing.T, cluster *kafkatest.Cluster) {
		cluster.Inject("at 0s on ack:Produce app kill")
		results := make(chan error, 4)
		cluster.Run(func(context.Context) error { // it ignores its context
			client, err := kgo.NewClient(append(cluster.ClientOptions(), kgo.DefaultProduceTopic("out"))...)
			if err != nil {
				return err
			}
			defer client.Close()
			for _, value := range []string{"a", "b"} {
				results <- client.ProduceSync(t.Context(), kgo.StringRecord(value)).FirstErr()
			}
			return nil
		})
		for range cap(results) {
			<-results
		}
		wantValues(t, cluster, "out", "a", "a", "b")
	})
}

func TestATransactionIsAbortedJustBeforeItsCommit(t *testing.T) {
	simulate(t, func(t *testing.T, cluster *kafkatest.Cluster) {
		cluster.Inject("at 0s on request:EndTxn txn t abort")
		client := cluster.Client(kgo.TransactionalID("t"), kgo.DefaultProduceTopic("out"))
		if err := client.BeginTransaction(); err != nil {
			t.Fatal(err)
		}
		send(t, client, "a", nil)
		err := client.EndTransaction(t.Context(), kgo.TryCommit)
		if err == nil {
			t.Error("the commit has succeeded")
		}
		wantValues(t, cluster, "out")
	})
}

func TestFaultsThatFindNoWorkOfTheApplicationAreNoHits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, _ := record(t, func(t testing.TB) {
			cluster := kafkatest.Start(t)
			cluster.CreateTopics(1, "out")
			client := cluster.Client(kgo.DefaultProduceTopic("out"))
			over := cluster.Inject("from 1s to 2s node 0 pause; at 1s api EndTxn drop-response;" +
				"at 3s group * rebalance; at 3s app kill; at 9s node 0 crash 1s")
			for range 5 {
				client.ProduceSync(t.Context(), kgo.StringRecord("a"))
				time.Sleep(time.Second)
			}
			<-over
		})
		want := `1 of 5 faults hit the application:
   1 of 1   node pause
not tested, since the application did not use it or was not at work:
   0 of 1   api EndTxn drop-response
   0 of 1   app kill
   0 of 1   group rebalance
   0 of 1   node crash
`
		if !strings.HasSuffix(log, want) {
			t.Errorf("the log is:\n%s\nwant at its end:\n%s", log, want)
		}
	})
}
