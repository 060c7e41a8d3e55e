//go:build interop

package interop

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// requestOnce sends a request to a node, without retries. It allows less time than any timeout of a coordinator.
func requestOnce[R kmsg.Response](s *server, req kmsg.Request) (resp R, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), 4*time.Second)
	defer cancel()
	got, err := s.client(kgo.RequestRetries(0)).SeedBrokers()[0].Request(ctx, req)
	if err != nil {
		return resp, fmt.Errorf("%s: %w", kmsg.NameForKey(req.Key()), err)
	}
	return got.(R), nil
}

func initProducerOnce(s *server, id string) (epoch int16, err error) {
	req := kmsg.NewPtrInitProducerIDRequest()
	req.TransactionalID, req.TransactionTimeoutMillis = &id, 60_000
	resp, err := requestOnce[*kmsg.InitProducerIDResponse](s, req)
	if err != nil {
		return 0, err
	}
	return resp.ProducerEpoch, kerr.ErrorForCode(resp.ErrorCode)
}

func TestCoordinatorsServeReadsAndRefuseWritesBelowTheMinimumISR(t *testing.T) {
	const transactions, offsets = "__transaction_state", "__consumer_offsets"
	c := startCluster(t, 3, append(fastFailureDetection, "min.insync.replicas=3", "transaction.state.log.min.isr=3",
		"transaction.state.log.num.partitions=1", "offsets.topic.num.partitions=1",
		"auto.leader.rebalance.enable=false")...)
	c.create("t", 1, 2, 1, 2, 3)
	load := c.startLoad("t")
	c.commitIdleGroups("t")
	c.admin.FindTxnCoordinators(testContext(t), "x")
	awaitISR := func(size int) {
		for _, topic := range []string{transactions, offsets} {
			c.awaitPartitions(fmt.Sprint("ISR of ", size), func(all []kadm.PartitionDetail) bool {
				return len(all[0].ISR) == size
			}, topic)
		}
	}
	awaitISR(3)
	ofTransactions, ofGroups := c.leader(transactions, 0), c.leader(offsets, 0)
	nextEpoch := func() (epoch int16) {
		awaitSuccess(t, awaitTimeout, func() (err error) {
			epoch, err = initProducerOnce(c.leader(transactions, 0), "x")
			return err
		})
		return epoch
	}
	before := nextEpoch()

	follower := c.nodes[slices.IndexFunc(c.nodes, func(s *server) bool { return s != ofTransactions && s != ofGroups })]
	c.admin = kadm.NewClient(ofGroups.client())
	follower.suspend()
	if _, err := initProducerOnce(ofTransactions, "in flight"); err == nil {
		t.Fatal("a write was committed without the follower")
	}
	awaitISR(2)
	load.awaitAckedRecords(200)

	if _, err := initProducerOnce(ofTransactions, "x"); err != kerr.CoordinatorNotAvailable {
		t.Errorf("InitProducerId: %v", err)
	}
	join := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	join.Group, join.MemberID, join.RebalanceTimeoutMillis = "refused", "member", 10_000
	join.SubscribedTopicNames = []string{"t"}
	join.Topics = []kmsg.ConsumerGroupHeartbeatRequestTopic{}
	joined, err := requestOnce[*kmsg.ConsumerGroupHeartbeatResponse](ofGroups, join)
	if err != nil || joined.ErrorCode != kerr.CoordinatorNotAvailable.Code {
		t.Errorf("join: %+v, %v", joined, err)
	}
	listed, err := requestOnce[*kmsg.ListTransactionsResponse](ofTransactions, kmsg.NewPtrListTransactionsRequest())
	if err != nil || len(listed.TransactionStates) != 1 {
		t.Errorf("ListTransactions: %+v, %v", listed, err)
	}
	describe := &kmsg.DescribeTransactionsRequest{TransactionalIDs: []string{"x"}}
	described, err := requestOnce[*kmsg.DescribeTransactionsResponse](ofTransactions, describe)
	if err != nil || described.TransactionStates[0].State != "Empty" {
		t.Errorf("DescribeTransactions: %+v, %v", described, err)
	}
	checkGroups := func() {
		t.Helper()
		groups, err := requestOnce[*kmsg.ListGroupsResponse](ofGroups, kmsg.NewPtrListGroupsRequest())
		if err != nil || len(groups.Groups) != len(idleGroups) {
			t.Errorf("ListGroups: %+v, %v", groups, err)
		}
	}
	checkGroups()

	follower.resume()
	awaitISR(3)
	if after := nextEpoch(); after != before+1 {
		t.Errorf("the refused request had an effect: epoch %d follows %d", after, before)
	}
	checkGroups()
	load.finish()
}
