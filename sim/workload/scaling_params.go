package workload

import "odradek/node/env"

// ScalingParams are the parameters of the operator in package scaling.
type ScalingParams struct {
	Broker     int32 // node id
	IsAddedNew bool  // it is removed before the clients start, so that the faults meet its addition first
}

func (ScalingParams) define() definition {
	return definition{
		help: "a broker that is drained, removed and added",
		conflict: func(c Conditions) string {
			if int(c.Cluster.Replicas) >= c.Cluster.Brokers {
				return "it needs more brokers than a partition has replicas"
			}
			return onlyWithAllMetadata(c)
		},
		draw: drawScaling,
		simplifications: func(Params) []func(*Params) {
			return []func(*Params){func(k *Params) { k.Scaling.IsAddedNew = false }}
		},
	}
}

// drawScaling adds the workload to two thirds of the runs that have a spare broker and no management, whose model
// needs to be the only one to change voters and the replicas of its topics.
func drawScaling(k *Params, seed uint64, c Conditions, always bool) {
	rng := env.RandStream(seed, 0, "scaling")
	if (rng.IntN(3) == 0 || k.Management.Steps > 0) && !always {
		return
	}
	k.Management = ManagementParams{}
	k.Scaling = ScalingParams{Broker: 1 + rng.Int32N(int32(c.Cluster.Brokers)), IsAddedNew: rng.IntN(3) == 0}
}
