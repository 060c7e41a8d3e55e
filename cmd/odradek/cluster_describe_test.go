package main

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
	"odradek/kafkatest"
)

// createOn creates a topic with these replicas for each partition.
func createOn(t *testing.T, cl *kgo.Client, name string, replicas ...[]int32) {
	t.Helper()
	topic := kmsg.CreateTopicsRequestTopic{Topic: name, NumPartitions: -1, ReplicationFactor: -1}
	for i, ids := range replicas {
		topic.ReplicaAssignment = append(topic.ReplicaAssignment,
			kmsg.CreateTopicsRequestTopicReplicaAssignment{Partition: int32(i), Replicas: ids})
	}
	req := &kmsg.CreateTopicsRequest{TimeoutMillis: 60_000, Topics: []kmsg.CreateTopicsRequestTopic{topic}}
	requireNoError(t, admin.Do(t.Context(), cl, req))
}

// awaitOutput repeats a command until its output contains all texts, and returns that.
func (at odradekCLI) awaitOutput(t *testing.T, line string, texts ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for {
		out, errs, _, err := at.exec("", strings.Fields(line))
		requireNoError(t, err)
		missing := ""
		for _, text := range texts {
			if !strings.Contains(out, text) {
				missing = text
			}
		}
		if missing == "" {
			return out
		}
		if ctx.Err() != nil {
			t.Fatalf("odradek %s lacks %q:\n%s%s", line, missing, out, errs)
		}
	}
}

func TestTheDescriptionOfStuckMovesHasARemedyThatWorks(t *testing.T) {
	t.Parallel()
	c := kafkatest.StartCluster(t, 3)
	cl, at := c.Client(), odradekCLI(c.Addrs[0])
	createOn(t, cl, "moving", []int32{0, 1})
	createOn(t, cl, "staying", []int32{0, 2})
	p := admin.PartitionOf("moving", 0)
	lists, brokers := admin.ListThrottledReplicas(
		map[admin.Partition]admin.Transfer{p: admin.NewTransfer([]int32{0, 1}, []int32{0, 2})})
	throttle := admin.AlterConfigsRequest(append(lists, admin.SetRates(brokers, 1<<20, admin.ThrottleRates...)...)...)
	requireNoError(t, admin.Do(t.Context(), cl, throttle))
	c.Kill(2)
	at.awaitOutput(t, "cluster describe", "Broker 2 is fenced", "Controller: node")
	refused, err := admin.Reassign(t.Context(), c.Client(kgo.SeedBrokers(c.Addrs[0])),
		map[admin.Partition][]int32{p: {0, 2}}, false)
	if err != nil || len(refused) > 0 {
		t.Fatal(refused, err)
	}

	const advice = "odradek cluster balance --cancel && odradek cluster drain 2"
	at.awaitOutput(t, "cluster describe", "Moves: 1 in progress, throttled to 1 MiB/s",
		"moving-0: [0 1] -> [0 2]; waits for broker 2", "The move of moving-0 cannot finish", "run: "+advice+"\n")
	for line := range strings.SplitSeq(advice, " && ") {
		at.mustRun(t, "", strings.Fields(line)[1:]...)
	}
	out := at.awaitOutput(t, "cluster describe", "Broker 2 is fenced, and has no replicas")
	if strings.Contains(out, "throttle") || strings.Contains(out, "Moves") {
		t.Errorf("after the remedy:\n%s", out)
	}
}

func TestTheDescriptionOfALostQuorumNamesTheVoters(t *testing.T) {
	t.Parallel()
	c := kafkatest.StartCluster(t, 3)
	c.Kill(1)
	c.Kill(2)
	odradekCLI(strings.Join(c.Addrs, ",")).awaitOutput(t, "cluster describe",
		"Voters that respond: 0. Voters that do not: 1 at ", ", 2 at ", "Start at least 1 of the latter")
}
