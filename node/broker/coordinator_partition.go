package broker

import (
	"errors"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
	"odradek/node/env"
	"odradek/node/replicas"
	"odradek/node/storage/segment"
)

// partitionCoordinator coordinates the keys that are stored in one partition, during one leader epoch. The Runtime
// runs their state machine on the log of the replica. It implements coordinator.Host.
type partitionCoordinator struct {
	*coordinator.Runtime
	all     *coordinators
	kind    *coordinatorKind
	replica *replicas.Replica
	epoch   int32
	state   coordinator.StateMachine
}

// NewState returns an empty state for the partition.
func (c *partitionCoordinator) NewState() coordinator.StateMachine {
	return c.kind.service.newState(c.replica, c.epoch)
}

// Settings returns the settings for the log.
func (c *partitionCoordinator) Settings() coordinator.Settings { return c.kind.logSettings }

// Send sends a message to the leader of a partition.
func (c *partitionCoordinator) Send(m coordinator.Message, done func(kmsg.Response, error)) {
	c.all.leaderClient.Send(m.To, m.Body, done)
}

// AppendRejected logs why changes are refused.
func (c *partitionCoordinator) AppendRejected(reason error) {
	c.all.machine.Out.Logf(env.Warn, "%s: the log cannot be written now (%v). Its coordinator serves reads, "+
		"and refuses changes and offset commits", c.replica.Path(), reason)
}

// LoadFailed logs the error, and has damaged records repaired.
func (c *partitionCoordinator) LoadFailed(offset int64, err error) {
	if segment.IsCorrupt(err) || errors.Is(err, env.ErrNotExist) {
		c.replica.Verify(offset)
	}
	c.all.machine.Out.Logf(env.Error, "%s: the state of its coordinator could not be loaded: %v. "+
		"The node tries again", c.replica.Path(), err)
}

// Failed starts another coordinator after a pause.
func (c *partitionCoordinator) Failed() {
	delete(c.all.running, c.replica.Key())
	c.all.updateLater(c.replica)
}
