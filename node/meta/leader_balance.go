package meta

import (
	"cmp"

	"odradek/node/config"
)

// maxElectionsPerRound limits the leaders that one call of Balance or ElectUnclean changes
// (Kafka's ReplicationControlManager.MAX_ELECTIONS_PER_IMBALANCE).
const maxElectionsPerRound = 1000

// Balance makes the preferred replica the leader where it is in the ISR and available, if
// auto.leader.rebalance.enable is set. Call it every
// leader.imbalance.check.interval.seconds, and again at once if more is true.
func (c *Controller) Balance() (records []Record, more bool) {
	if !c.config.Bool(config.AutoLeaderRebalanceEnable) {
		return nil, false
	}
	return c.changeEachPartition(func(d *draft, t *Topic, p *Partition) {
		next := stateOf(p)
		next.election = electPreferred
		if len(p.Replicas) > 0 && p.Leader != p.Replicas[0] {
			d.changePartition(t, p, next)
		}
	})
}

// ElectUnclean elects leaders for partitions without one, if unclean.leader.election.enable
// allows it for the topic. Committed records may be lost. Call it every
// unclean.leader.election.interval.ms and when that config changes, and again at once if
// more is true.
func (c *Controller) ElectUnclean() (records []Record, more bool) {
	return c.changeEachPartition(func(d *draft, t *Topic, p *Partition) {
		if p.Leader == NoLeader && d.topicSettings(t.Name).UncleanElection {
			next := stateOf(p)
			next.election = electUnclean
			d.changePartition(t, p, next)
		}
	})
}

// changeEachPartition calls change for the partitions until maxElectionsPerRound of them have
// changed. more reports whether there are partitions left.
func (c *Controller) changeEachPartition(change func(d *draft, t *Topic, p *Partition)) (records []Record, more bool) {
	d := c.draft()
	for t := range c.image.Topics() {
		for i := range t.Partitions {
			if len(d.records) >= cmp.Or(c.Knobs.ElectionsPerRound, maxElectionsPerRound) {
				return d.records, true
			}
			change(d, t, &t.Partitions[i])
		}
	}
	return d.records, false
}
