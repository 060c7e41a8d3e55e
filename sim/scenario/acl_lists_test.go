package scenario_test

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/sim/world"
)

// bytesFor returns the memory that the cluster allocates while it answers a request.
func (c *aclCluster) bytesFor(from world.Origin, req kmsg.Request) uint64 {
	least := ^uint64(0)
	for range 5 { // timers allocate, too
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		c.expect(from, 0, req, nil)
		runtime.ReadMemStats(&after)
		least = min(least, after.TotalAlloc-before.TotalAlloc)
	}
	return least
}

func TestListsCostAClientWithoutPermissionsNothingForEachName(t *testing.T) {
	var settings []config.Setting
	for _, key := range []string{
		"offsets.topic.num.partitions", "offsets.topic.replication.factor", "transaction.state.log.num.partitions",
		"transaction.state.log.replication.factor", "transaction.state.log.min.isr",
	} {
		settings = append(settings, config.Setting{Key: key, Value: "1"})
	}
	c := newACLCluster(t, 1, 0, settings...)
	for kind := range int8(2) {
		c.send(superUser, 0, &kmsg.FindCoordinatorRequest{Version: 3, CoordinatorKey: "x", CoordinatorType: kind})()
	}
	c.runFor(5 * time.Second)
	lists := []kmsg.Request{&kmsg.ListGroupsRequest{Version: 5}, &kmsg.ListTransactionsRequest{Version: 0}}
	empty := []uint64{c.bytesFor(bob, lists[0]), c.bytesFor(bob, lists[1])}

	const names = 500
	for i := range names {
		name := fmt.Sprint("name-", i)
		topics := []kmsg.OffsetCommitRequestTopic{
			{Topic: "t", Partitions: []kmsg.OffsetCommitRequestTopicPartition{{}}},
		}
		c.expect(superUser, 0, &kmsg.OffsetCommitRequest{Version: 8, Group: name, Generation: -1, Topics: topics}, nil)
		c.expect(superUser, 0, &kmsg.InitProducerIDRequest{TransactionalID: &name, TransactionTimeoutMillis: 1000}, nil)
	}
	for i, req := range lists {
		if got := c.bytesFor(bob, req); got > empty[i]+16*names {
			t.Errorf("%T: %d bytes with %d names, %d without", req, got, names, empty[i])
		}
	}
}
