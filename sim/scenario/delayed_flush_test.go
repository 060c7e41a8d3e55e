package scenario_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
)

// The hostile client set flush.messages of its own topic. After a power cut no partition had a leader again.
func TestADelayedFlushCostsOnlyItsOwnTopicTheLeader(t *testing.T) {
	for byDefault, want := range map[string][2]bool{"1": {true, false}, "1000": {false, false}} {
		c := newACLCluster(t, 3, 0, config.Setting{Key: "log.flush.interval.messages", Value: byDefault})
		c.change(&kmsg.CreateTopicsRequest{Version: 7, TimeoutMillis: 5000, Topics: []kmsg.CreateTopicsRequestTopic{
			{Topic: "default", NumPartitions: 1, ReplicationFactor: 3},
			{Topic: "delayed", NumPartitions: 1, ReplicationFactor: 3,
				Configs: []kmsg.CreateTopicsRequestTopicConfig{{Name: "flush.messages", Value: new("1000")}}},
		}})
		for _, n := range c.nodes {
			n.PowerCut()
		}
		for _, n := range c.nodes {
			n.Start()
		}
		c.runFor(30 * time.Second)
		req := &kmsg.MetadataRequest{
			Version: 9, Topics: []kmsg.MetadataRequestTopic{{Topic: new("default")}, {Topic: new("delayed")}},
		}
		for i, topic := range c.expect(superUser, 0, req, nil).(*kmsg.MetadataResponse).Topics {
			if hasLeader := topic.Partitions[0].Leader >= 0; hasLeader != want[i] {
				t.Errorf("with a default of %s, topic %s has a leader: %v", byDefault, *topic.Topic, hasLeader)
			}
		}
	}
}

// Seed 4286: running brokers were unregistered. They registered again as if they had just started after a power cut,
// so their replicas left the ELR, and partitions stayed offline without any fault.
func TestABrokerThatRegistersAgainWithoutARestartKeepsItsReplicasEligible(t *testing.T) {
	c := newACLCluster(t, 3, 0, config.Setting{Key: "log.flush.interval.messages", Value: "1000"})
	c.change(&kmsg.CreateTopicsRequest{Version: 7, TimeoutMillis: 5000, Topics: []kmsg.CreateTopicsRequestTopic{
		{Topic: "delayed", NumPartitions: 1, ReplicationFactor: 3},
	}})
	for id := range int32(3) {
		c.expect(superUser, 0, &kmsg.UnregisterBrokerRequest{BrokerID: 3 - id}, nil)
	}
	c.runFor(10 * time.Second)
	if p := c.w.NewestImage().Topic("delayed").Partition(0); len(p.ISR) != 3 {
		t.Errorf("the leader is %d, the ISR %v and the ELR %v", p.Leader, p.ISR, p.ELR)
	}
}
