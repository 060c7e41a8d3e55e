package main

import (
	"fmt"

	"odradek/node/config"
	"odradek/node/host"
	"odradek/node/host/objectstore"
)

// openStore returns the object store of a node, or nil if it has none. It sends no request.
func openStore(b *config.Broker) (_ host.ObjectStore, closeStore func() error, _ error) {
	if !b.HasStore() {
		return nil, func() error { return nil }, nil
	}
	store, err := objectstore.Open(b.Text(config.OdradekRemoteURL))
	if err != nil {
		return nil, nil, fmt.Errorf("%v: %w", config.OdradekRemoteURL, err)
	}
	return store, store.Close, nil
}
