package broker

import "odradek/node/machine"

// brokerLinks are the connections of a shard to other brokers, except those for replication. Each API has its own,
// because responses are sent in the order of the requests, and those that add partitions to a transaction wait for
// markers.
type brokerLinks struct {
	self    int32 // id of this broker
	newLink func(node int32) *machine.Link
	byKey   map[linkKey]*machine.Link
}

type linkKey struct {
	node int32
	api  int16
}

func newBrokerLinks(self int32, newLink func(node int32) *machine.Link) *brokerLinks {
	return &brokerLinks{self: self, newLink: newLink, byKey: map[linkKey]*machine.Link{}}
}

// to returns the connection to a node for an API.
func (l *brokerLinks) to(node int32, api int16) *machine.Link {
	key := linkKey{node, api}
	if l.byKey[key] == nil {
		l.byKey[key] = l.newLink(node)
	}
	return l.byKey[key]
}
