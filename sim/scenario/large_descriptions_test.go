package scenario_test

import (
	"fmt"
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
