package workload

import (
	"fmt"
	"slices"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/sim/cluster"
)

// lookupParams are the parameters of two clients that only read. One looks up offsets (lookups_offsets.go), the other
// fetches from any replica (lookups_fetch.go). Their responses are compared with the committed batches that all
// consumers have read, most of them at the end of the run.
type lookupParams struct {
	Rounds int // of each client in a run, about
	Racks  int `json:",omitzero"` // of the brokers; leaders direct consumers to their racks (KIP-392). 0: none
}

func (lookupParams) define() definition {
	return definition{
		help:     "lookups of offsets, leader epochs and producers, and fetches from followers",
		conflict: lookupConflict,
		draw:     drawLookups,
		phases: func(e *environment) phases {
			x := &lookups{environment: e, client: e.newClient("lookups"), starts: map[topicPartition]epochOffset{}}
			e.knownLogs = knownLogs{}
			return phases{start: x.start, resume: x.resume, checkStable: x.check}
		},
		settings: func(k Params, _ cluster.Params) []config.Setting {
			if k.Lookups.Racks == 0 {
				return nil
			}
			const selector = "org.apache.kafka.common.replica.RackAwareReplicaSelector"
			return []config.Setting{{Key: "replica.selector.class", Value: selector}}
		},
		simplifications: func(Params) []func(*Params) {
			return []func(*Params){func(k *Params) { k.Lookups.Racks = 0 }}
		},
	}
}

func lookupConflict(c Conditions) string {
	if c.FlipsRecords {
		return "its checks rely on the offsets and leader epochs of batches, which no checksum covers"
	}
	return onlyWithinGuarantees(c)
}

// drawLookups adds the clients to a third of the runs.
func drawLookups(k *Params, seed uint64, c Conditions, always bool) {
	rng := env.RandStream(seed, 0, "lookups")
	if rng.IntN(3) > 0 && !always {
		return
	}
	k.Lookups.Rounds = 20 + rng.IntN(30)
	if c.Cluster.Brokers > 1 && rng.IntN(2) == 0 {
		k.Lookups.Racks = 2
	}
}

// rackOf returns the rack of the node with an index, or "".
func (k lookupParams) rackOf(node int) string {
	if k.Racks == 0 {
		return ""
	}
	return fmt.Sprintf("rack-%d", node%k.Racks)
}

// RackSettings returns the rack of the node with an index, if it has one.
func (k lookupParams) RackSettings(node int) []config.Setting {
	if k.Racks == 0 {
		return nil
	}
	return []config.Setting{{Key: "broker.rack", Value: k.rackOf(node)}}
}

// lookups is the state of the workload.
type lookups struct {
	*environment
	client     *client
	partitions []topicPartition
	starts     map[topicPartition]epochOffset // the last log start that a leader has reported
	stoppedAt  []func()                       // the next steps of clients that have stopped
	checks     []func()                       // to be made when the logs are known
}

// epochOffset is an offset with a leader epoch.
type epochOffset struct {
	epoch  int32
	offset int64
}

func (x *lookups) start() {
	x.partitions = x.environment.partitions
	if x.txns != nil {
		x.partitions = slices.Concat(x.partitions, x.txns.partitions)
	}
	x.client.setTimeout(time.Second)
	f := &replicaFetcher{lookups: x, client: x.newClient("replica-reader")}
	f.client.setTimeout(time.Second)
	f.restart(x.randomNode())
	x.lookUp()
}

// resume continues the clients that have stopped.
func (x *lookups) resume() {
	for _, next := range x.stoppedAt {
		x.later(next)
	}
	x.stoppedAt = nil
}

// later calls next after the pause between two rounds, unless the workload has stopped.
func (x *lookups) later(next func()) {
	x.w.After(x.w.RandomDuration(0, 2*x.params.Length/time.Duration(max(x.params.Lookups.Rounds, 1))), func() {
		if x.stopped {
			x.stoppedAt = append(x.stoppedAt, next)
			return
		}
		next()
	})
}

// check compares the responses with the logs, and then the state of each replica.
func (x *lookups) check() error {
	for _, check := range x.checks {
		check()
	}
	if x.w.NewestImage() != nil {
		x.eventually(10*time.Second, x.checkReplicas)
	}
	return nil
}
