package scenario_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/access/limit"
	"odradek/node/config"
	"odradek/node/wire"
	"odradek/sim/world"
)

// Found by the soak: all records stayed in one segment of 1 GiB, however many snapshots had replaced them.
func TestSnapshotsKeepTheMetadataLogWithinAFewSegments(t *testing.T) {
	const segmentBytes = 2000
	c := newACLCluster(t, 1, 0,
		config.Setting{Key: "metadata.log.max.record.bytes.between.snapshots", Value: "1000"},
		config.Setting{Key: "internal.metadata.log.segment.bytes", Value: fmt.Sprint(segmentBytes)})
	for range 40 {
		c.change(topicCreation("a"))
		c.change(&kmsg.DeleteTopicsRequest{Version: 5, TimeoutMillis: 5000, TopicNames: []string{"a"}})
	}
	c.change(topicCreation("a"))
	c.restart()
	c.expect(superUser, 0, &kmsg.DeleteTopicsRequest{Version: 5, TimeoutMillis: 5000, TopicNames: []string{"a"}}, nil)
	size, disk := 0, c.nodes[0].Disk()
	for _, path := range disk.Paths() {
		if strings.Contains(path, "__cluster_metadata-0/") && strings.HasSuffix(path, ".log") {
			data, _ := disk.Cached(path)
			size += len(data)
		}
	}
	if size == 0 || size > 2*segmentBytes {
		t.Errorf("the metadata log has %d bytes, want at most two segments of %d", size, segmentBytes)
	}
}

func TestAShareSessionIsNotChargedForDeletedTopics(t *testing.T) {
	const partitions = 500 // half a slot
	c := newTenantCluster(t)
	conn, err := world.OracleTransport{World: c.w, Node: c.nodes[0]}.DialAs(alice)
	c.must(err)
	req := &kmsg.ShareFetchRequest{Version: 1, GroupID: new("a"), MemberID: new("m")}
	// switchTo replaces the partitions of the session by those of a new topic.
	switchTo := func(name string, wantSlots int64) {
		creation := &kmsg.CreateTopicsRequest{Version: 7, TimeoutMillis: 5000, Topics: []kmsg.CreateTopicsRequestTopic{
			{Topic: name, NumPartitions: partitions, ReplicationFactor: 1},
		}}
		created := c.expect(superUser, 0, creation, nil).(*kmsg.CreateTopicsResponse)
		c.runFor(time.Second)
		topic := kmsg.ShareFetchRequestTopic{TopicID: created.Topics[0].TopicID}
		forgotten := kmsg.ShareFetchRequestForgottenTopicsData{TopicID: topic.TopicID}
		for i := range int32(partitions) {
			topic.Partitions = append(topic.Partitions, kmsg.ShareFetchRequestTopicPartition{Partition: i})
			forgotten.Partitions = append(forgotten.Partitions, i)
		}
		req.Topics = []kmsg.ShareFetchRequestTopic{topic}
		_, _, err := conn.RoundTrip(wire.AppendRequest(nil, 1, "test", req)[4:], true)
		c.must(err)
		req.ShareSessionEpoch++
		req.ForgottenTopicsData = []kmsg.ShareFetchRequestForgottenTopicsData{forgotten}
		if got := c.usedOf(limit.ShareSessions.String(), alice.Principal); got != wantSlots {
			t.Errorf("with the topic %s the session has %d slots, want %d", name, got, wantSlots)
		}
	}
	switchTo("a1", 1)
	c.change(&kmsg.DeleteTopicsRequest{Version: 5, TimeoutMillis: 5000, TopicNames: []string{"a1"}})
	switchTo("a2", 1)
	switchTo("a3", 2) // the leaders of a2 may have records of the session
}
