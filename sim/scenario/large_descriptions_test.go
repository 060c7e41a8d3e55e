package scenario_test

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/wire"
)

func TestAnOffsetFetchForManyGroupsHasALimitedResponse(t *testing.T) {
	c := newRackCluster(t, config.Setting{Key: "offsets.topic.num.partitions", Value: "1"},
		config.Setting{Key: "offset.metadata.max.bytes", Value: "32000"})
	c.create([]int32{1})
	find := &kmsg.FindCoordinatorRequest{Version: 3, CoordinatorKey: "any"}
	c.request(0, find)
	c.runFor(11 * time.Second)
	node := int(c.request(0, find).(*kmsg.FindCoordinatorResponse).NodeID) - 1
	offsets := []kmsg.OffsetCommitRequestTopic{{Topic: "t", Partitions: []kmsg.OffsetCommitRequestTopicPartition{
		{Metadata: new(strings.Repeat("m", 32_000))},
	}}}
	fetch := &kmsg.OffsetFetchRequest{Version: 8}
	for i := range 120 {
		g := kmsg.OffsetFetchRequestGroup{Group: fmt.Sprint(i)}
		commit := &kmsg.OffsetCommitRequest{Version: 8, Group: g.Group, Generation: -1, Topics: offsets}
		if code := wire.ErrorCode(c.request(node, commit)); code != 0 {
			t.Fatal(kerr.ErrorForCode(code))
		}
		fetch.Groups = append(fetch.Groups, g, g, g)
	}
	resp := c.request(node, fetch).(*kmsg.OffsetFetchResponse)
	byCode := map[int16]int{}
	for _, g := range resp.Groups {
		byCode[g.ErrorCode]++
	}
	size := len(resp.AppendTo(nil))
	if size < 7<<20 || size > 9<<20 || byCode[0]+byCode[kerr.CoordinatorLoadInProgress.Code] != len(fetch.Groups) {
		t.Errorf("%d bytes; groups by error code: %v", size, byCode)
	}
}

func TestALargeListOfGroupsIsEncodedIntoOneBuffer(t *testing.T) {
	const groups, nameBytes = 100, 32_000
	c := newRackCluster(t, config.Setting{Key: "offsets.topic.num.partitions", Value: "1"})
	c.create([]int32{1})
	find := &kmsg.FindCoordinatorRequest{Version: 3, CoordinatorKey: "any"}
	c.request(0, find)
	c.runFor(11 * time.Second)
	node := int(c.request(0, find).(*kmsg.FindCoordinatorResponse).NodeID) - 1
	offsets := []kmsg.OffsetCommitRequestTopic{{Topic: "t", Partitions: []kmsg.OffsetCommitRequestTopicPartition{{}}}}
	for i := range groups {
		name := fmt.Sprint(i, strings.Repeat("g", nameBytes))
		c.request(node, &kmsg.OffsetCommitRequest{Version: 8, Group: name, Generation: -1, Topics: offsets})
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	listed := c.request(node, kmsg.NewPtrListGroupsRequest()).(*kmsg.ListGroupsResponse).Groups
	runtime.ReadMemStats(&after)
	copies := float64(after.TotalAlloc-before.TotalAlloc) / (groups * nameBytes)
	if len(listed) != groups || copies > 10.5 {
		t.Errorf("node, network and client have allocated %.1f times the size of %d groups", copies, len(listed))
	}
}

func TestTheConnectionsOfATenantDoNotEachHoldALargeDescription(t *testing.T) {
	const groups, nameBytes, connections = 140, 32_000, 5
	c := newTenantCluster(t)
	c.change(configRequest(kmsg.ConfigResourceTypeBroker, "", "odradek.limit.groups.bytes", "100000000"))
	for i := range groups {
		c.expect(alice, 0, commitOf(fmt.Sprint("a", i, strings.Repeat("g", nameBytes)), "a"), nil)
	}
	var responses []func() kmsg.Response
	for range connections {
		responses = append(responses, c.send(alice, 0, kmsg.NewPtrListGroupsRequest()))
	}
	c.expect(bob, 0, kmsg.NewPtrListGroupsRequest(), nil)
	byCode := map[int16]int{}
	for _, response := range responses {
		byCode[wire.ErrorCode(response())]++
	}
	if refused := byCode[kerr.CoordinatorLoadInProgress.Code]; refused == 0 || byCode[0] != connections-refused {
		t.Errorf("responses by error code: %v", byCode)
	}
	c.expect(alice, 0, kmsg.NewPtrListGroupsRequest(), nil)
}
