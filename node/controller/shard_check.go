package controller

import (
	"slices"

	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/message"
)

// checkShards asks all shards whether their disks respond, and calls done with what does not
// respond, or "". A heartbeat is sent only if all do: a broker whose disks hang, or one of whose
// shards does not finish its step, must lose its partitions, even if its process is running.
func (c *Controller) checkShards(done func(failure string)) {
	if slices.Contains(c.stalledShards, true) {
		done("shard")
		return
	}
	remaining, failure := c.shards, ""
	for i := range c.shards {
		machine.SendRequest(&c.Machine, i+1, machine.NoVersion, message.DiskCheckRequest{}, func(healthy bool) {
			if !healthy {
				failure = "disk"
			}
			if remaining--; remaining == 0 {
				done(failure)
			}
		})
	}
}

// shardStalled handles the begin or the end of a stall. The check in progress gets no response from
// a stalled shard, so it is replaced.
func (c *Controller) shardStalled(ev env.Stalled) {
	c.stalledShards[ev.Machine-1] = ev.Stalled
	c.notifyReplayWaiters()
	c.registration.heartbeatNow()
}
