package broker

import (
	"fmt"
	"math/rand/v2"

	"odradek/node/config"
	"odradek/node/controller"
	"odradek/node/env"
	"odradek/node/wire"
)

// node has what all machines of a node share. It never changes.
type node struct {
	config *config.Broker
	shards int         // number of shards
	limits wire.Limits // of the memory for one request

	unreadBytes  int // limit of each shard for responses that clients have not read
	runningBytes int // limit of each shard for requests that have started
}

// New returns the machines of a node: the controller, and the shards if the node is a broker. All
// their random numbers come from rng.
func New(c *config.Broker, rng *rand.Rand) ([]env.Machine, error) {
	if c.NumShards < 1 || c.NumShards > 1024 {
		return nil, fmt.Errorf("num.shards is %d and must be 1 to 1024", c.NumShards)
	}
	n := &node{config: c, shards: c.NumShards, limits: wire.DefaultLimits}
	if !c.IsBroker() {
		n.shards = 0
	}
	n.unreadBytes = c.ClientMemory() / 4 / max(1, n.shards) // the rest is for requests and for the system's delay
	n.runningBytes = c.ClientMemory() / max(1, n.shards)
	machines := []env.Machine{controller.New(c, n.shards, fork(rng))}
	for i := range n.shards {
		machines = append(machines, newShard(n, i+1, fork(rng)))
	}
	return machines, nil
}

// fork returns a new generator, seeded by rng.
func fork(rng *rand.Rand) *rand.Rand { return rand.New(rand.NewPCG(rng.Uint64(), rng.Uint64())) }
