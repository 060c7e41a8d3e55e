package kafkatest_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/faults"
	"odradek/kafkatest"
)

func TestACheckNamesTheFaultJustBeforeEachWrongResult(t *testing.T) {
	simulate(t, func(t *testing.T, cluster *kafkatest.Cluster) {
		produce(cluster, "in", "a", "b", "c", "d", "e", "f")
		for _, outputs := range []string{"a", "c", "c", "e d", "x f", ""} {
			produce(cluster, "out", strings.Fields(outputs)...)
			cluster.Inject(fmt.Sprintf("at 0s group after-%s move-coordinator", strings.ReplaceAll(outputs, " ", "")))
		}
		_, got := record(t, func(t testing.TB) { cluster.ExactlyOnce(t, "in", "out", kafkatest.SameValue) })
		want := `in to out: NOT exactly once; 6 inputs, 7 outputs; 4 of 6 faults came before the last output
1 lost:
  in:0@1 (key "key", value "b") has no output
    fault just before: at 0s group after-a move-coordinator
1 repeated:
  in:0@2 (key "key", value "c") has outputs at out:0@1 and out:0@2
    fault just before: at 0s group after-c move-coordinator
1 reordered:
  in:0@3 (key "key", value "d") has its output at out:0@4, but the later in:0@4 at out:0@3
    fault just before: at 0s group after-c move-coordinator
1 without input:
  out:0@5 (key "key", value "x") has no input
    fault just before: at 0s group after-ed move-coordinator`
		if got != want {
			t.Errorf("got:\n%s\nwant:\n%s", got, want)
		}
	})
}

func TestAtLeastOnceWaitsForASlowApplicationAndAllowsRepeats(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cluster := kafkatest.Start(t)
		cluster.CreateTopics(1, "in", "out")
		produce(cluster, "in", "a", "b")
		produce(cluster, "out", "a")
		time.AfterFunc(50*time.Second, func() { produce(cluster, "out", "a", "b") })
		cluster.AtLeastOnce(t, "in", "out", kafkatest.SameValue)
	})
}

func TestAnOpenTransactionDoesNotHideALostInput(t *testing.T) {
	simulate(t, func(t *testing.T, cluster *kafkatest.Cluster) {
		produce(cluster, "in", "a")
		produce(cluster, "out", "a")
		client := cluster.Client(kgo.TransactionalID("t"), kgo.DefaultProduceTopic("in"))
		if err := client.BeginTransaction(); err != nil {
			t.Fatal(err)
		}
		send(t, client, "b", nil)
		time.AfterFunc(20*time.Second, func() { _ = client.EndTransaction(t.Context(), kgo.TryCommit) })
		_, got := record(t, func(t testing.TB) { cluster.AtLeastOnce(t, "in", "out", kafkatest.SameValue) })
		if !strings.Contains(got, `value "b") has no output`) {
			t.Errorf("the check says %q", got)
		}
	})
}

func TestRecordsHasATransactionAsSoonAsItIsCommitted(t *testing.T) {
	simulate(t, func(t *testing.T, cluster *kafkatest.Cluster) {
		coordinator := cluster.TransactionCoordinator("t")
		if cluster.Leader("in", 0) == coordinator {
			cluster.MoveLeader("in", 0)
		}
		client := cluster.Client(kgo.TransactionalID("t"), kgo.DefaultProduceTopic("in"))
		if err := client.BeginTransaction(); err != nil {
			t.Fatal(err)
		}
		send(t, client, "a", nil)
		cluster.Inject(fmt.Sprintf("from 0s to 1s link %d>%d block", coordinator, cluster.Leader("in", 0)))
		if err := client.EndTransaction(t.Context(), kgo.TryCommit); err != nil {
			t.Fatal(err)
		}
		wantValues(t, cluster, "in", "a")
	})
}

// copyUnderChaos writes the same records to "in" and, with a client that the faults apply to, to "out".
func copyUnderChaos(t testing.TB, seed uint64, opts ...kgo.Opt) {
	cluster := kafkatest.StartCluster(t, 3)
	cluster.CreateTopics(1, "in", "out")
	client := cluster.Client(append(opts, kgo.DefaultProduceTopic("out"))...)
	cluster.Chaos(seed)
	for i := range 20 {
		produce(cluster, "in", fmt.Sprint(i))
		if err := client.ProduceSync(t.Context(), kgo.KeyStringRecord("key", fmt.Sprint(i))).FirstErr(); err != nil {
			t.Fatalf("record %d: %v", i, err)
		}
		time.Sleep(400 * time.Millisecond)
	}
	cluster.ExactlyOnce(t, "in", "out", kafkatest.SameValue)
}

func TestChaosRepeatsItsPlanAndOnlyAnIdempotentProducerSurvivesIt(t *testing.T) {
	var logs, failures [2]string
	for i, opts := range [][]kgo.Opt{nil, {kgo.DisableIdempotentWrite()}} {
		synctest.Test(t, func(t *testing.T) {
			logs[i], failures[i] = record(t, func(t testing.TB) { copyUnderChaos(t, 0, opts...) })
		})
	}
	if failures[0] != "" || !strings.Contains(failures[1], "fault just before: at 0s api Produce drop-response") {
		t.Errorf("with idempotence: %s\nwithout: %s", failures[0], failures[1])
	}
	planPattern := regexp.MustCompile(`# chaos.*\n((at|from) .*\n)+`)
	text := planPattern.FindString(logs[0])
	plan, err := faults.Parse(text)
	if err != nil || len(plan) < 10 || text != planPattern.FindString(logs[1]) {
		t.Fatalf("the plans differ, or are no plans (%v):\n%s\n%s", err, logs[0], logs[1])
	}
	for _, want := range []string{"1 of 1   node crash on ack:Produce", "0 of 2   app kill on ack:EndTxn"} {
		if !strings.Contains(logs[0], want) {
			t.Errorf("the log lacks %q:\n%s", want, logs[0])
		}
	}
}
