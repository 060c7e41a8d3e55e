package meta

import (
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
)

// newTestCluster returns a controller with three active brokers, and topics with one
// partition on all of them.
func newTestCluster(t testing.TB, topics int) (*Image, *Controller) {
	im := NewImage()
	c := NewController(im, clusterSettings(), env.RandStream(1, 1, "controller"))
	replay(t, im, BootstrapRecords(1)...)
	for id := int32(1); id <= 3; id++ {
		records, _ := c.RegisterBroker(0, registrationRequest(id, testDirOf(id)), im.Version()+1)
		replay(t, im, records...)
		records, _ = c.BrokerHeartbeat(0, heartbeatFrom(im, id))
		replay(t, im, records...)
	}
	for i := range topics {
		replay(t, im, &TopicRecord{fmt.Sprint("t", i), testTopicID(i)}, &PartitionRecord{
			TopicID: testTopicID(i), Replicas: []int32{1, 2, 3}, ISR: []int32{1, 2, 3}, Leader: 1,
			Directories: []env.UUID{testDirOf(1), testDirOf(2), testDirOf(3)},
		})
	}
	return im, c
}

func heartbeatFrom(im *Image, id int32) *kmsg.BrokerHeartbeatRequest {
	req := kmsg.NewPtrBrokerHeartbeatRequest()
	req.Version, req.BrokerID, req.BrokerEpoch, req.CurrentMetadataOffset = 1, id, im.Broker(id).Epoch, im.Version()
	return req
}

func TestAHeartbeatThatChangesNothingCostsTheSameInALargeImage(t *testing.T) {
	cost := func(topics int) float64 {
		im, c := newTestCluster(t, topics)
		req := heartbeatFrom(im, 1)
		return testing.AllocsPerRun(20, func() {
			if records, resp := c.BrokerHeartbeat(time.Second, req); records != nil || resp.ErrorCode != 0 {
				t.Fatalf("%v, %+v", records, resp)
			}
		})
	}
	if small, large := cost(1), cost(5000); large > small {
		t.Fatalf("%v allocations in a small image, %v in a large one", small, large)
	}
}

func TestADelayedHeartbeatDoesNotBringBackAStorageMark(t *testing.T) {
	im, c := newTestCluster(t, 1)
	first, second := heartbeatFrom(im, 1), heartbeatFrom(im, 1)
	AddStorageMark(first, im.Broker(1).StorageMark, env.UUID{1})
	AddStorageMark(second, env.UUID{1}, env.UUID{2})
	for _, req := range []*kmsg.BrokerHeartbeatRequest{first, second, first} {
		records, _ := c.BrokerHeartbeat(time.Second, req)
		replay(t, im, records...)
	}
	if got := im.Broker(1).StorageMark; got != (env.UUID{2}) {
		t.Errorf("the storage mark is %v", got)
	}
}

// Found by seed 74000338: the quorum refuses records while its leader hands over.
func TestABrokerIsFencedAfterAShutdownThatWasNotCommitted(t *testing.T) {
	im, c := newTestCluster(t, 0)
	req := heartbeatFrom(im, 2)
	req.WantShutdown = true
	if records, resp := c.BrokerHeartbeat(time.Second, req); len(records) == 0 || !resp.ShouldShutdown {
		t.Fatalf("%v, %+v", records, resp)
	}
	replay(t, im, c.Expire(time.Hour)...)
	if !im.Broker(2).Fenced {
		t.Error("the broker stays in service without heartbeats")
	}
}

func TestABrokerIsFencedWithOneRecordForEachOfItsPartitions(t *testing.T) {
	im, c := newTestCluster(t, 3000)
	for _, id := range []int32{2, 3} {
		c.BrokerHeartbeat(9*time.Second-1, heartbeatFrom(im, id))
	}
	if at, ok := c.NextExpiry(); !ok || at != 9*time.Second {
		t.Fatal(at, ok)
	}
	records := c.Expire(9 * time.Second)
	replay(t, im, records...)
	if len(records) != 3001 || !im.Broker(1).Fenced {
		t.Fatalf("%d records", len(records))
	}
	if at, ok := c.NextExpiry(); !ok || at != 18*time.Second-1 {
		t.Fatal(at, ok)
	}
}

func TestOneRoundMovesAThousandLeadersAndSaysThatThereAreMore(t *testing.T) {
	im, c := newTestCluster(t, 1500)
	for i := range 1500 {
		replay(t, im, &PartitionChangeRecord{TopicID: testTopicID(i), Leader: 2, LeaderRecoveryState: -1})
	}
	for _, want := range []int{1000, 500, 0} {
		records, more := c.Balance()
		replay(t, im, records...)
		if len(records) != want || more != (want == 1000) {
			t.Fatalf("%d leaders moved, want %d; more: %v", len(records), want, more)
		}
	}
	for topic := range im.Topics() {
		if topic.Partitions[0].Leader != 1 {
			t.Fatalf("%+v", topic)
		}
	}
}

func TestALostReplicaIsReportedByItsBrokerAlone(t *testing.T) {
	im, c := newTestCluster(t, 1)
	epoch := im.Broker(2).Epoch
	for _, bad := range []struct {
		name      string
		broker    int32
		epoch     int64
		topic     env.UUID
		partition int32
		want      *kerr.Error
	}{
		{"another process", 2, epoch - 1, testTopicID(0), 0, kerr.StaleBrokerEpoch},
		{"no broker", 9, epoch, testTopicID(0), 0, kerr.StaleBrokerEpoch},
		{"no topic", 2, epoch, testTopicID(7), 0, kerr.UnknownTopicID},
		{"no partition", 2, epoch, testTopicID(0), 1, kerr.UnknownTopicOrPartition},
	} {
		records, err := c.ReplicaLost(bad.broker, bad.epoch, bad.topic, bad.partition)
		if err != bad.want || records != nil {
			t.Errorf("%s: %v, %v", bad.name, records, err)
		}
	}
}
