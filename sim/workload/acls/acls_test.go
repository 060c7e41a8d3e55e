package acls

import (
	"testing"

	"odradek/node/wire"
)

func TestEveryListedAPIHasAProbeOfACLs(t *testing.T) {
	for _, listener := range []wire.Listener{wire.OnBroker, wire.OnController} {
		for _, api := range wire.ListedAPIs(listener) {
			if accessProbes[api.Key] == nil {
				t.Errorf("%s has no entry in accessProbes", api.Key.Name())
			}
		}
	}
}
