// Package production creates the production code of a broker for the simulator:
//
//	campaign.Params, world.Boot --settings--> node/config --> node/broker --> the machines of one node
//
// Package sim does not import the broker: it runs any machines that it is given.
package production

import (
	"odradek/node/broker"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/sim/campaign"
	"odradek/sim/cluster"
	"odradek/sim/world"
)

// New returns the machines of a node; it is used as sim.RunOptions.New. It panics if the
// settings of the parameters are invalid.
func New(k campaign.Params, b world.Boot) []env.Machine {
	c := cluster.Load(k.Settings(b.Node), nil)
	c.FirstProducerEpoch = k.Workload.Transactions.FirstEpoch
	return newMachines(c, b)
}

// With returns the machines of a node with these settings. overrides take precedence. It panics
// if a setting is invalid.
func With(settings, overrides []config.Setting, b world.Boot) []env.Machine {
	return newMachines(cluster.Load(settings, overrides), b)
}

func newMachines(c *config.Broker, b world.Boot) []env.Machine {
	machines, err := broker.New(c, b.Rand)
	if err != nil {
		panic("sim: " + err.Error())
	}
	return machines
}
