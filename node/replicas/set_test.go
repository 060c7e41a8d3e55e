package replicas

import (
	"math/rand/v2"
	"testing"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/partition"
)

// noOwner is an owner that ignores everything.
type noOwner struct{}

func (noOwner) ReplicaChanged(*Replica)      {}
func (noOwner) WakeFetch(uint64)             {}
func (noOwner) ConfigChanged(*config.Broker) {}
func (noOwner) VerifyTransaction(*Replica, *Transaction, partition.Producer, func(error)) {
}

// newSet returns the Set of shard 1 of a node with the default configuration. It is not open.
func newSet(t *testing.T) *Set {
	settings, _, err := config.Load(nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	m := &machine.Machine{Index: 1, Out: env.NewOutbox(1)}
	return New(m, settings, noOwner{}, meta.NewImage(), nil, rand.New(rand.NewPCG(0, 0)))
}

// newReplica returns a replica of topic t in the log directory d, whose log is not open.
func newReplica(s *Set, index int32, replicas ...int32) *Replica {
	r := &Replica{s: s, key: meta.PartitionKey{Index: index}, topic: &topic{name: "t"}, partition: partition.New(1)}
	r.remote = &meta.RemoteLog{}
	r.files = logFiles{shard: s.shard, dir: &logdir.Dir{Path: "d"}, name: logdir.DirName("t", index)}
	state := partition.State{Replicas: replicas, Leader: 1, BrokerStatus: s.shard.brokerStatus}
	r.partition.Apply(s.Now, state, env.NewOutbox(1))
	return r
}
