package main

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"odradek/node/wire"
)

func TestTopAddsTheBrokersAndSortsTheRows(t *testing.T) {
	large, chatty := wire.TrafficKey{Name: "large"}, wire.TrafficKey{Name: "chatty\n"}
	topic, idle := wire.TrafficKey{Kind: wire.TopicTraffic, Name: "t"}, wire.TrafficKey{Kind: wire.UserTraffic}
	first := subtractTraffic(
		trafficByKey{large: {Requests: 3, BytesIn: 3e6}, topic: {Requests: 2, BytesOut: 1e6}, idle: {Requests: 1}},
		trafficByKey{large: {Requests: 1, BytesIn: 1e6}, topic: {Requests: 9}, idle: {Requests: 1}})
	second := trafficByKey{
		large: {Requests: 2, Throttled: 1}, chatty: {Requests: 100}, {Kind: wire.OtherUsersTraffic}: {Requests: 2},
	}
	const columns = " REQUESTS/S IN MB/S OUT MB/S THROTTLED "
	for order, client := range map[string]string{
		"bytes":     `"large" 2.0 1.000 0.000 25 %`,
		"throttled": `"large" 2.0 1.000 0.000 25 %`,
		"requests":  `"chatty\n" 50.0 0.000 0.000 0 %`,
	} {
		var out strings.Builder
		c := topCmd{Interval: 2 * time.Second, Limit: 1, Sort: order}
		if err := c.print(&out, []trafficByKey{first, nil, second}); err != nil {
			t.Fatal(err)
		}
		want := "CLIENT ID" + columns + client + " USER" + columns + "(others) 1.0 0.000 0.000 0 % TOPIC" + columns +
			`"t" 1.0 0.000 0.500 -`
		if diff := cmp.Diff(strings.Fields(want), strings.Fields(out.String())); diff != "" {
			t.Errorf("by %s: %s", order, diff)
		}
	}
}

func TestTopShowsEachOwnerWhereItsPartIsFullest(t *testing.T) {
	row := func(owner string, broker int32, used int64) limitRow {
		return limitRow{wire.LimitUsage{Limit: "x", Owner: owner, Used: used, Allowed: 200}, broker}
	}
	var out strings.Builder
	rows := []limitRow{row("", 1, 20), row("User:a", 1, 100), row("User:a", 2, 200), row("User:b", 1, 1)}
	if err := (&topCmd{Limit: 2}).printLimits(&out, rows); err != nil {
		t.Fatal(err)
	}
	want := `OWNER LIMIT BROKER USED ALLOWED FULL "User:a" x 2 200 200 100 % (none) x 1 20 200 10 %`
	if diff := cmp.Diff(strings.Fields(want), strings.Fields(out.String())); diff != "" {
		t.Error(diff)
	}
}
