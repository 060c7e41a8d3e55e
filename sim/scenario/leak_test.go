package scenario_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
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
