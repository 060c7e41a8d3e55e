package sim

import "odradek/node/env"

// ForcedFeatures are features that a run must have even if its seed did not draw them. Missing
// ones are drawn from separate random streams, so that all other draws of the seed, including
// its faults, stay the same.
type ForcedFeatures struct {
	Groups  bool // groups; ignored by campaigns other than the swarm, which never have groups
	Journal bool
	Small   bool // a small cluster and workload; this changes all draws

	Transactions bool // ignored by campaigns other than the swarm, and by runs with damaged files
	Compaction   bool // ignored by campaigns that exceed the guarantees
}

// apply adds the missing features to the parameters of a seed.
func (a ForcedFeatures) apply(seed uint64, k *Params) {
	if a.Groups && len(k.Groups) == 0 && k.Campaign == "" {
		addGroups(env.RandStream(seed, 0, "groups always"), k)
	}
	if rng := env.RandStream(seed, 0, "a journal always"); a.Journal && k.Journal.Bytes == 0 {
		k.Journal.Bytes = journalSizes[rng.IntN(len(journalSizes))]
	}
}
