package scenario_test

import (
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/record"
)

// transactionalProduce returns a request with the first batch of a transaction, for partitions of the topic "t".
func (c *rackCluster) transactionalProduce(
	id string, p *kmsg.InitProducerIDResponse, partitions int32,
) *kmsg.ProduceRequest {
	b := record.NewBuilder(nil)
	b.ProducerID, b.ProducerEpoch, b.BaseSequence, b.Transactional = p.ProducerID, p.ProducerEpoch, 0, true
	b.Append(record.Record{Timestamp: 1, Value: []byte("value")})
	batch, err := b.Build()
	if err != nil {
		c.t.Fatal(err)
	}
	req := produceRequest(batch)
	req.Version, req.TransactionID = 12, &id
	for i := int32(1); i < partitions; i++ {
		req.Topics[0].Partitions = append(req.Topics[0].Partitions,
			kmsg.ProduceRequestTopicPartition{Partition: i, Records: batch})
	}
	return req
}

// commitTransaction writes to partitions in a transaction, and updates the epoch of the producer.
func (c *rackCluster) commitTransaction(id string, coordinator int, p *kmsg.InitProducerIDResponse, partitions int32) {
	produced := c.request(c.leader, c.transactionalProduce(id, p, partitions)).(*kmsg.ProduceResponse)
	for _, x := range produced.Topics[0].Partitions {
		if x.ErrorCode != 0 {
			c.t.Fatalf("Produce: %+v", x)
		}
	}
	end := &kmsg.EndTxnRequest{
		Version: 5, TransactionalID: id, ProducerID: p.ProducerID, ProducerEpoch: p.ProducerEpoch, Commit: true,
	}
	resp := c.request(coordinator, end).(*kmsg.EndTxnResponse)
	p.ProducerEpoch = resp.ProducerEpoch
	if resp.ErrorCode != 0 {
		c.t.Fatalf("EndTxn: %+v", resp)
	}
}

// syncsPerTransaction returns the time of a transaction, in syncs. They are so slow that little else counts.
func (c *rackCluster) syncsPerTransaction(partitions int32) float64 {
	const syncTime, transactions = 20 * time.Millisecond, 20
	id, coordinator, p := c.newRemoteProducer()
	c.commitTransaction(id, coordinator, p, partitions) // creates the files
	c.runFor(3 * time.Second)
	for _, n := range c.w.Nodes() {
		n.SetSyncTime(syncTime)
	}
	c.commitTransaction(id, coordinator, p, partitions) // its markers count instead of the last ones
	start := c.w.Now()
	for range transactions {
		c.commitTransaction(id, coordinator, p, partitions)
	}
	return float64(c.w.Now()-start) / float64(transactions*syncTime)
}

// A transaction waits for four syncs: of its partitions in the coordinator's log, its records, the decision, and
// its markers. The completion shares a sync with the next transaction. Followers sync while their leader does.
func TestATransactionNeedsFourSequentialSyncs(t *testing.T) {
	for _, x := range []struct {
		partitions int32
		replicas   []int32
		limit      float64
	}{
		{1, []int32{1, 2, 3}, 5},
		{10, []int32{1}, 5},
		{10, []int32{1, 2, 3}, 5}, // needs the write groups of package replicas
	} {
		// The journal has its default size.
		c := newRackCluster(t, config.Setting{Key: "transaction.state.log.num.partitions", Value: "3"},
			config.Setting{Key: "odradek.journal.bytes", Value: "134217728"})
		c.create(slices.Repeat([][]int32{x.replicas}, int(x.partitions))...)
		syncs := c.syncsPerTransaction(x.partitions)
		t.Logf("%+v: %.2f syncs", x, syncs)
		if syncs < 4 || syncs > x.limit {
			t.Errorf("want 4 to %v", x.limit)
		}
	}
}
