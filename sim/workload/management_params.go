package workload

import (
	"odradek/node/config"
	"odradek/node/env"
	"odradek/sim/cluster"
	"odradek/sim/world"
)

// ManagementParams are drawn for the administrator of a run.
type ManagementParams struct {
	Steps     int  // about
	Nodes     bool // voters are removed and added, and brokers are unregistered
	ToggleELR bool // eligible leader replicas are disabled and enabled
}

func (ManagementParams) define() definition {
	return definition{
		help:     "an administrator whose changes are compared with a model",
		conflict: onlyWithAllMetadata,
		draw:     drawManagement,
		settings: func(Params, cluster.Params) []config.Setting { // only a secured node passes credentials on
			return []config.Setting{{Key: "listener.security.protocol.map", Value: securedListeners}}
		},
		simplifications: func(Params) []func(*Params) {
			return []func(*Params){
				func(k *Params) { k.Management.Nodes = false },
				func(k *Params) { k.Management.ToggleELR = false },
			}
		},
	}
}

// securedListeners makes the nodes take a listener for secured. The simulator has no logins.
const securedListeners = world.Plaintext + ":PLAINTEXT," + world.Controller + ":SASL_PLAINTEXT"

// drawManagement adds an administrator to a fifth of the runs. The guarantees for lost storage rest on eligible leader
// replicas, registrations and all voters.
func drawManagement(k *Params, seed uint64, c Conditions, always bool) {
	rng := env.RandStream(seed, 0, "management")
	if rng.IntN(5) != 0 && !always {
		return
	}
	k.Management.Steps = 20 + rng.IntN(40)
	if c.KeepsStorage() {
		k.Management.Nodes, k.Management.ToggleELR = rng.IntN(2) == 0, rng.IntN(3) == 0
	}
}
