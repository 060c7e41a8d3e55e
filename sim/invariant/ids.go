package invariant

import (
	"fmt"

	"odradek/node/env"
	"odradek/node/meta"
)

// idHistory has the ids in the newest metadata so far. The zero value is ready for use.
type idHistory struct {
	version        int64
	topics         map[env.UUID]topicSighting
	brokers        map[int32]meta.Broker // the last registration of each, also if it was removed
	nextProducerID int64
}

// topicSighting is the last image that had a topic.
type topicSighting struct {
	name       string
	partitions int
	version    int64
}

// check checks that a newer image has given no id twice.
func (h *idHistory) check(im *meta.Image) error {
	if h.topics == nil {
		h.topics, h.brokers = map[env.UUID]topicSighting{}, map[int32]meta.Broker{}
	}
	for t := range im.Topics() {
		was, isKnown := h.topics[t.ID]
		if isKnown && (was.name != t.Name || was.version != h.version || was.partitions > len(t.Partitions)) {
			return fmt.Errorf("topic-id-reused: %s with %d partitions has the id of %+v",
				t.Name, len(t.Partitions), was)
		}
		h.topics[t.ID] = topicSighting{t.Name, len(t.Partitions), im.Version()}
	}
	for b := range im.Brokers() {
		was, isKnown := h.brokers[b.ID]
		if isKnown && (b.Epoch < was.Epoch || (b.Epoch == was.Epoch && b.Incarnation != was.Incarnation)) {
			return fmt.Errorf("broker-epoch-reused: broker %d has epoch %d after %d", b.ID, b.Epoch, was.Epoch)
		}
		h.brokers[b.ID] = meta.Broker{Epoch: b.Epoch, Incarnation: b.Incarnation}
	}
	if im.NextProducerID() < h.nextProducerID {
		return fmt.Errorf("producer-ids-reused: the next id is %d after %d", im.NextProducerID(), h.nextProducerID)
	}
	h.version, h.nextProducerID = im.Version(), im.NextProducerID()
	return nil
}
