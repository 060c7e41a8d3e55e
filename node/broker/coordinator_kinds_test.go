package broker

import (
	"testing"

	"odradek/node/meta"
	"odradek/node/wire"
)

func TestTheKindsOfCoordinatorAgreeWithMetaAndWire(t *testing.T) {
	cs := newTestShard(0).coordinators
	for _, kind := range cs.kinds {
		if !meta.HasCoordinators(kind.topic) || !meta.IsInternal(kind.topic) {
			t.Errorf("package meta does not know that %s has coordinators", kind.topic)
		}
		if cs.kindOfTopic(kind.topic) != kind || cs.kindOfKey(kind.keyType) != kind {
			t.Errorf("two kinds have the topic %s or the key type %d", kind.topic, kind.keyType)
		}
	}
	for _, api := range wire.ListedAPIs(wire.OnBroker) {
		if api.Destination == wire.Coordinator && cs.kindOfKey(api.KeyType) == nil {
			t.Errorf("no kind of coordinator has the keys of %s", api.Key.Name())
		}
	}
}
