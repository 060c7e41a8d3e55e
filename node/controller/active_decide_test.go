package controller

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/quorum"
	"odradek/node/wire"
)

func TestClientsCannotMakeTheMetadataTooLargeForASnapshot(t *testing.T) {
	n := newTestNode(t, "")
	n.active = &activeController{c: n.Controller}
	const key = "consumer.session.timeout.ms"
	long, value := strings.Repeat("x", 32_000), "50000"
	for i := range meta.MaxImageBytes / len(long) {
		n.image.MustReplay(n.image.Version()+1,
			&meta.ConfigRecord{ResourceType: meta.ResourceGroup, ResourceName: fmt.Sprint(i), Name: "a", Value: &long})
	}
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	req.Resources = []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeGroupConfig, ResourceName: "group",
		Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: key, Value: &value}},
	}}
	var code int16
	n.do(func() {
		n.active.handle(&wire.Sender{}, req, func(resp kmsg.Response, _ *kerr.Error) { code = wire.ErrorCode(resp) })
	})
	if code != kerr.PolicyViolation.Code {
		t.Error(kerr.ErrorForCode(code))
	}
	removal := &meta.ConfigRecord{ResourceType: meta.ResourceGroup, ResourceName: "0", Name: "a"}
	if err := n.image.CheckGrowth([]meta.Record{removal}); err != nil {
		t.Error(err)
	}
}

func TestAVoterWithHugeEndpointsIsInvalid(t *testing.T) {
	for _, c := range []struct {
		count, length int
		want          bool
	}{{1, maxEndpointBytes, true}, {0, 1, false}, {maxEndpoints + 1, 1, false}, {1, maxEndpointBytes + 1, false}} {
		endpoints := slices.Repeat([]quorum.Endpoint{{Host: strings.Repeat("x", c.length)}}, c.count)
		if hasValidEndpoints(quorum.Voter{Endpoints: endpoints}) != c.want {
			t.Errorf("%+v", c)
		}
	}
}

func TestAControllerThatIsNotActiveDescribesNoPartitionsWithoutPermission(t *testing.T) {
	n := newTestNode(t, withACLs)
	req := &kmsg.DescribeQuorumRequest{Version: 2, Topics: []kmsg.DescribeQuorumRequestTopic{
		{Partitions: make([]kmsg.DescribeQuorumRequestTopicPartition, 1000)},
	}}
	n.deliver(env.ConnOpened{Conn: 1}, requestOn(1, req))
	if size, _ := effectsOf[*env.Reply](n)[0].Size(); size > 1000 {
		t.Errorf("a response of %d bytes", size)
	}
}
