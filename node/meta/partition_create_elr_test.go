package meta

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
)

// A partition is created on the brokers 1 and 2 while 2 is fenced. Then 1 loses its disk, and 2 returns.
func TestANewPartitionBelowMinISRSurvivesTheLossOfItsLeader(t *testing.T) {
	for _, x := range []struct {
		name          string
		clusterMinISR int64
		topicMinISR   string
		want          string // leader, ISR, ELR
	}{
		{"the default needs both", 2, "", "2 [2] []"},
		{"the topic needs both", 1, "2", "2 [2] []"},
		{"the default commits with one", 1, "", "-1 [] []"},
		{"the topic commits with one", 2, "1", "-1 [] []"},
	} {
		im := NewImage()
		c := NewController(im, clusterSettings(), env.RandStream(1, 1, "c"))
		replay(t, im, BootstrapRecords(x.clusterMinISR)...)
		register := func(id int32, dir env.UUID) {
			records, _ := c.RegisterStandalone(registrationRequest(id, dir), im.Version()+1)
			replay(t, im, records...)
		}
		register(1, testDirOf(1))
		records, _ := c.RegisterBroker(0, registrationRequest(2, testDirOf(2)), im.Version()+1)
		replay(t, im, records...)

		topic := kmsg.CreateTopicsRequestTopic{Topic: "a", NumPartitions: 1, ReplicationFactor: 2}
		if x.topicMinISR != "" {
			topic.Configs = []kmsg.CreateTopicsRequestTopicConfig{{Name: minInsyncReplicas, Value: &x.topicMinISR}}
		}
		records, _ = c.CreateTopics(&kmsg.CreateTopicsRequest{Topics: []kmsg.CreateTopicsRequestTopic{topic}})
		replay(t, im, records...)
		more := []kmsg.CreatePartitionsRequestTopic{{Topic: "a", Count: 2}}
		records, _ = c.CreatePartitions(&kmsg.CreatePartitionsRequest{Topics: more})
		replay(t, im, records...)

		register(1, testDirOf(50))
		register(2, testDirOf(2))
		for index := range int32(2) {
			p := im.Topic("a").Partition(index)
			if got := fmt.Sprint(p.Leader, p.ISR, p.ELR); got != x.want {
				t.Errorf("%s: partition %d has %s, want %s", x.name, index, got, x.want)
			}
		}
	}
}
