package main

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/admin"
)

func TestBothCommandLinesCountOnlyMissingReplicasAsUnderReplicated(t *testing.T) {
	s := &toolSession{t: t, dir: t.TempDir(), run: runOurTool}
	s.nodes = startOdradekNodes(t, 3, s.nodeSetup(3, nil))
	s.client = s.connect(kgo.SeedBrokers(s.nodes[0].addr, s.nodes[1].addr, s.nodes[2].addr))
	s.awaitMetadata()
	kafkaTopics := func(args string) string {
		r := s.execute(strings.Fields("kafka-topics --bootstrap-server "+s.nodes[0].addr+" "+args), "")
		if r.Code != 0 {
			t.Fatalf("%s: %+v", args, r)
		}
		return r.Stdout
	}
	kafkaTopics("--create --topic degraded --replica-assignment 1:3")
	kafkaTopics("--create --topic growing --replica-assignment 1")
	s.execute([]string{"stop-last-node"}, "")
	// The new replica is on the stopped node, so it stays outside of the ISR.
	move := map[admin.Partition][]int32{admin.PartitionOf("growing", 0): {1, 3}}
	refused, err := admin.Reassign(t.Context(), s.client.SeedBrokers()[0], move, true)
	if err != nil || len(refused) > 0 {
		t.Fatal(refused, err)
	}
	s.awaitMetadata()

	at := odradekCLI(s.nodes[0].addr)
	ours := at.mustRun(t, "", "topic", "describe", "--under-replicated-partitions")
	if !strings.Contains(ours, "degraded") || strings.Contains(ours, "growing") {
		t.Errorf("odradek topic describe:\n%s", ours)
	}
	if theirs := kafkaTopics("--describe --under-replicated-partitions"); theirs != ours {
		t.Errorf("kafka-topics:\n%s\nodradek:\n%s", theirs, ours)
	}
	got := at.mustRun(t, "", "topic", "describe", "growing")
	if !strings.Contains(got, "ReplicationFactor: 1\t") || !strings.Contains(got, "Replicas: 1,3\tIsr: 1\t") {
		t.Errorf("odradek topic describe growing:\n%s", got)
	}
	if got := at.mustRun(t, "", "cluster", "describe"); !strings.Contains(got, "2 in 2 topics; 1 under-replicated") {
		t.Errorf("odradek cluster describe:\n%s", got)
	}
}
