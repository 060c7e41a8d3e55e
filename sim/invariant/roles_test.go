package invariant

import (
	"testing"

	"odradek/node/env"
	"odradek/node/meta"
)

// imageOf returns the image of records, of which the first has an offset.
func imageOf(first int64, records ...meta.Record) *meta.Image {
	im := meta.NewImage()
	im.MustReplay(first, records...)
	return im
}

func TestIDsThatAreGivenTwiceAreFound(t *testing.T) {
	topic := &meta.TopicRecord{Name: "a", TopicID: env.UUID{1}}
	for name, records := range map[string][]meta.Record{
		"topic-id-reused": {topic, &meta.NoOpRecord{}, topic},
		"broker-epoch-reused": {
			&meta.RegisterBrokerRecord{BrokerEpoch: 5, IncarnationID: env.UUID{1}},
			&meta.RegisterBrokerRecord{BrokerEpoch: 5, IncarnationID: env.UUID{2}},
		},
		"producer-ids-reused": {&meta.ProducerIdsRecord{NextProducerID: 9}, &meta.ProducerIdsRecord{NextProducerID: 8}},
	} {
		var history idHistory
		var err error
		for i, r := range records {
			if err != nil {
				t.Errorf("before the last image: %v", err)
			}
			err = history.check(imageOf(int64(i), r))
		}
		wantViolation(t, err, name)
	}
}

// activeInEpoch is machine 0 of the active controller.
type activeInEpoch struct {
	fakeController
	epoch int32
}

func (c *activeInEpoch) ActiveEpoch() (int32, bool) { return c.epoch, true }

func TestASecondActiveControllerNeedsANewEpochAndAllMetadata(t *testing.T) {
	for name, epoch := range map[string]int32{"two-controllers": 1, "controller-behind": 2} {
		x, nodes := newTestChecker(false)
		if err := x.Stepped(nodes[0], &activeInEpoch{fakeController{imageOf(5, &meta.NoOpRecord{})}, 1}); err != nil {
			t.Fatal(err)
		}
		second := &activeInEpoch{fakeController{imageOf(3, &meta.NoOpRecord{})}, epoch}
		wantViolation(t, x.Stepped(nodes[1], second), name)
	}
}

func TestOnlyTheUnfencedLeaderInTheMetadataMayLead(t *testing.T) {
	im := imageOf(0, &meta.RegisterBrokerRecord{BrokerID: 1, Fenced: true},
		&meta.TopicRecord{Name: "a"}, &meta.PartitionRecord{Replicas: []int32{1}, ISR: []int32{1}, Leader: 1})
	wantViolation(t, checkLeadersAreUnfenced(im), "fenced-leader")

	x, nodes := newTestChecker(false)
	if err := replayStates(x, nodes[0], partitionLedBy1(0, 0)); err != nil {
		t.Fatal(err)
	}
	leader := replicaView{name: "a", loaded: true, isLeader: true}
	wantViolation(t, x.checkReplica(nodes[1], x.processView(nodes[1]), leader), "leads-without-role")
}

func TestAReplicaIsRemovedOnlyWhenTheOthersAreInSync(t *testing.T) {
	x, nodes := newTestChecker(false)
	moved := partitionLedBy1(1, 1)
	moved.Replicas, moved.ISR = []int32{1, 3}, []int32{1}
	wantViolation(t, replayStates(x, nodes[0], partitionLedBy1(0, 0), moved), "replica-removed-early")
}
