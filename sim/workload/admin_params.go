package workload

import (
	"math/rand/v2"
	"time"

	"odradek/node/config"
	"odradek/sim/cluster"
)

// AdminParams are the parameters of the admin client.
type AdminParams struct {
	Interval           time.Duration // between two actions, at most; 0: none after the topics were created
	DeleteRecordsEvery int           // one action in this many deletes records; 0: none
	ChangeTopicsEvery  int           // one action in this many changes topics; 0: none
	ReassignEvery      int           // one action in this many reassigns a partition or elects a leader; 0: none
	Throttles          bool          // throttle some reassignments for a while
	KeepMinISR         bool          // never change min.insync.replicas
	TopicNameLength    int           // of one topic that is created and deleted again and again; 0: there is none
	DeleteAll          bool          // delete all records before the nodes are restarted
}

// ChangesMinISR reports whether the admin client may change min.insync.replicas of topics.
func (k AdminParams) ChangesMinISR() bool {
	return k.Interval > 0 && k.ReassignEvery > 0 && !k.KeepMinISR
}

func (AdminParams) define() definition {
	return definition{
		settings: func(Params, cluster.Params) []config.Setting { // directories of side topics are removed within a run
			return []config.Setting{cluster.Millis("log.segment.delete.delay.ms", 300*time.Millisecond)}
		},
		simplifications: func(Params) []func(*Params) {
			return []func(*Params){
				func(k *Params) { k.Admin.DeleteAll = false },
				func(k *Params) { k.Admin.DeleteRecordsEvery = 0 },
				func(k *Params) { k.Admin.ChangeTopicsEvery = 0 },
				func(k *Params) { k.Admin.Throttles = false },
				func(k *Params) { k.Admin.ReassignEvery = 0 },
				func(k *Params) { k.Admin.Interval = 0 },
			}
		},
	}
}

// DrawAdmin draws the actions that the admin client can take in any cluster.
func DrawAdmin(rng *rand.Rand) AdminParams {
	k := AdminParams{Interval: time.Duration(5+rng.IntN(100)) * time.Millisecond}
	if rng.IntN(2) == 0 {
		k.DeleteRecordsEvery = 1 + rng.IntN(10)
	}
	if rng.IntN(2) == 0 {
		k.ChangeTopicsEvery = 2 + rng.IntN(6)
	}
	return k
}
