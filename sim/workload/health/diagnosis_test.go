package health

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
	"odradek/admin/diagnosis"
)

func TestADiagnosisMustBlameTheNodeWithTheOutageAndNoOther(t *testing.T) {
	partition := admin.PartitionInfo{LeaderID: 1, Replicas: []int32{1, 2}, ISR: []int32{1}}
	quorum := kmsg.DescribeQuorumResponseTopic{Partitions: make([]kmsg.DescribeQuorumResponseTopicPartition, 1)}
	c := &diagnosis.Cluster{
		Brokers: []diagnosis.Broker{{Node: admin.Node{NodeID: 1}}, {Node: admin.Node{NodeID: 2}}},
		Quorum:  &kmsg.DescribeQuorumResponse{Topics: []kmsg.DescribeQuorumResponseTopic{quorum}},
		Topics:  []admin.TopicInfo{{Topic: new("t"), Partitions: []admin.PartitionInfo{partition}}},
		Details: &admin.TopicDetails{},
	}
	expect := func(err error, want string) {
		t.Helper()
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
	expect(checkOutage(c, failures(c), 2), "misses a fault")
	c.Brokers[1].Storage.Dirs = []admin.LogDir{{Err: errors.New("offline")}}
	expect(checkOutage(c, failures(c), 2), "<nil>")
	expect(checkOutage(c, failures(c), 1), "blames the wrong node")
	expect(checkHealthy(failures(c)), "reports a problem")
}
