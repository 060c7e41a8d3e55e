package fencing

import (
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/node/wire"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// changePolicy ends the workload. Its compacted topic must refuse DeleteRecords. When it gets the policy
// "compact,delete" and a short retention, it must lose all its records.
func (x *fencing) changePolicy() error {
	if x.Conditions.KeepsRecords || x.FlipsRecords() || x.Params.IsLong() {
		return nil
	}
	if x.Conditions.Small && x.Params.Retention == 0 { // the nodes check retention only every five minutes
		return nil
	}
	c := x.addClient("fencing-policy", nil)
	c.run(func() {
		for _, t := range x.partitions {
			if t.Topic == compactedFencingTopic && c.expectNoDeletion(t) && x.ExpiresOnTime() {
				c.expectRetention(t)
			}
		}
	})
	isDone := x.World.RunUntil(time.Minute, func() bool { return !c.isBusy() })
	return client.ErrorUnless(isDone, "a topic does not follow its cleanup.policy: "+x.pending())
}

func (c *fencingClient) expectNoDeletion(t kafka.Partition) bool {
	req := kafka.DeleteRecordsRequest(t, -1, 1000)
	return c.expect(never, func() (string, bool) {
		resp, err := c.callLeader(t, req)
		if err == nil && wire.ErrorCode(resp) == kerr.PolicyViolation.Code {
			return "", true
		}
		c.client.SetLeaderStale(t)
		return fmt.Sprintf("DeleteRecords for a compacted topic gets %+v", resp), err == nil && kafka.IsSuccess(resp)
	})
}

func (c *fencingClient) expectRetention(t kafka.Partition) {
	req := &kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: t.Topic,
		Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{
			{Name: "cleanup.policy", Value: new("compact,delete")}, {Name: "retention.ms", Value: new("1")},
		},
	}}}
	c.World.NothingDeleted = false
	c.expect(never, func() (string, bool) {
		resp, err := c.script.Call(c.client, c.RandomNode(), req)
		if err != nil || !kafka.IsSuccess(resp) {
			return "the configuration cannot be changed", false
		}
		return "", true
	})
	end := c.findOffset(t, checker.Latest)
	c.expect(never, func() (string, bool) {
		if start := c.findOffset(t, checker.Earliest); start < end {
			return fmt.Sprintf("retention keeps the offsets from %d to %d", start, end), false
		}
		return "", true
	})
}
