package main

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/kafkatest"
)

func TestAResetDeletesOnlyTheTopicsOfAStoppedApplication(t *testing.T) {
	broker := kafkatest.Start(t)
	at := odradekCLI(broker.Addr)
	broker.CreateTopics(1, "shop-topology", "shop-stock-changelog", "shop-v2-stock-changelog", "shop-v2-topology",
		"net-topology")
	member := broker.Client(kgo.ConsumerGroup("shop"), kgo.ConsumeTopics("shop-topology"))
	key := []byte("shop-stock-changelog")
	err := member.ProduceSync(t.Context(), &kgo.Record{Topic: "shop-topology", Key: key},
		&kgo.Record{Topic: "shop-topology", Key: []byte("version 0123456789ab")},
		&kgo.Record{Topic: "net-topology", Key: key}).FirstErr()
	if err != nil {
		t.Fatal(err)
	}
	member.PollFetches(t.Context())
	for app, want := range map[string]string{
		"shop": "is running", "net": "nothing was deleted", "typo": "there is no topic typo-topology",
	} {
		if _, errs := at.mustFail(t, 1, "", "streams", "reset", app); !strings.Contains(errs, want) {
			t.Errorf("%s: %s", app, errs)
		}
	}
	member.LeaveGroup()
	at.mustRun(t, "", "streams", "reset", "shop", "--dry-run")
	out := at.mustRun(t, "", "streams", "reset", "shop")
	if out != "Deleted group shop.\nDeleted topic shop-stock-changelog.\nDeleted topic shop-topology.\n" {
		t.Error(out)
	}
	out = at.mustRun(t, "", "topic", "list")
	if !strings.HasSuffix(out, "net-topology\nshop-v2-stock-changelog\nshop-v2-topology\n") {
		t.Error(out)
	}
	at.mustRun(t, "", "topic", "delete", "shop-v2-topology")
	out, _ = at.mustFail(t, 1, "", "streams", "reset", "shop-v2")
	if !strings.Contains(out, "odradek topic delete shop-v2-stock-changelog") {
		t.Errorf("without its list of topics: %s", out)
	}
}
