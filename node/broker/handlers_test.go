package broker

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

func TestEachAPIHasAHandlerOrADestination(t *testing.T) {
	for _, api := range append(wire.ListedAPIs(wire.OnBroker), wire.APIForKey(wire.ConsumerLag)) {
		if handlers[api.Index()] != nil || api.Destination == wire.Controller {
			continue
		}
		req := kmsg.RequestForKey(int16(api.Key))
		if req == nil {
			t.Errorf("key %d has no handler", api.Key)
			continue
		}
		for version := api.Min; version <= api.Max; version++ {
			req.SetVersion(version)
			if _, hasKey := api.CoordinatorKey(req); !hasKey && api.CoordinatorSplit(req) == nil {
				t.Errorf("%s v%d has no handler, and its row has no coordinator key", api.Key.Name(), version)
			}
		}
	}
}
