package workload

import "odradek/node/env"

// UncleanParams are the parameters of the elections in package unclean.
type UncleanParams struct {
	IsUsed bool
}

func (UncleanParams) define() definition {
	return definition{
		help: "unclean elections during the faults, and one after them",
		conflict: func(c Conditions) string {
			switch {
			case c.Cluster.Brokers < 2 || (c.Cluster.Brokers < 3 && c.Cluster.Controllers == 0):
				return "it needs two brokers, and a quorum while one is stopped"
			case !c.KeepsStorage() || c.FlipsRecords:
				return "it stops nodes that may have the last copy of records"
			}
			return ""
		},
		draw: func(k *Params, seed uint64, _ Conditions, always bool) {
			k.Unclean.IsUsed = env.RandStream(seed, 0, "unclean").IntN(10) == 0 || always
		},
	}
}
