package invariant

import (
	"fmt"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/sim/world"
)

// activeController is a process that was the active controller in an epoch.
type activeController struct {
	processID
	epoch   int32
	version int64 // of its image, when it was last active
}

// checkController checks that one process is the active controller in an epoch, and that it begins with all metadata
// that those of earlier epochs had.
func (x *Checker) checkController(n *world.Node, m env.Machine) error {
	c, ok := m.(interface{ ActiveEpoch() (int32, bool) })
	if !ok {
		return nil
	}
	epoch, isActive := c.ActiveEpoch()
	if !isActive {
		return nil
	}
	self := activeController{processID{id(n), n.Incarnation()}, epoch, x.processView(n).version}
	for i, other := range x.controllers {
		switch {
		case other.epoch == epoch && other.processID == self.processID:
			x.controllers[i] = self
			return nil
		case other.epoch == epoch:
			return fmt.Errorf("two-controllers: nodes %d and %d are active in epoch %d", other.node, self.node, epoch)
		case other.epoch < epoch && other.version > self.version:
			return fmt.Errorf("controller-behind: node %d is active in epoch %d with version %d, after %d in epoch %d",
				self.node, epoch, self.version, other.version, other.epoch)
		}
	}
	x.controllers = append(x.controllers, self)
	return x.takeInventory(n).err // the next heartbeats would hide what the new role has left out
}

// checkLeadersAreUnfenced checks that the leader of each partition is a registered broker that is not fenced.
func checkLeadersAreUnfenced(im *meta.Image) error {
	for t := range im.Topics() {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			if b := im.Broker(p.Leader); p.Leader != meta.NoLeader && (b == nil || b.Fenced) {
				return fmt.Errorf("fenced-leader: %s-%d: %s at version %d",
					t.Name, p.Index, formatState(p), im.Version())
			}
		}
	}
	return nil
}
