package controller

import (
	"errors"

	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/message"
)

// shutdown stops the node cleanly: other brokers take over its partitions, the shards close their
// logs, and the metadata log is closed last.
func (c *Controller) shutdown() {
	if c.stopping || c.hasStopped {
		return
	}
	c.stopping, c.stoppingSince = true, c.Now.Mono
	if !c.shardsStarted {
		c.stop(nil) // the shards were not started yet
		return
	}
	if c.registration.epoch < 0 || c.registration.isOnlyBroker() {
		c.closeShards()
		return
	}
	c.registration.requestShutdown(c.closeShards)
}

// closeShards stops the shards. It first waits for the replay of old journals, but not longer than
// saving the logs may take.
func (c *Controller) closeShards() {
	if len(c.oldJournals) > 0 && c.Now.Mono < c.stoppingSince+message.MaxSaveTime {
		c.After(retryDelay, c.closeShards)
		return
	}
	remaining, all := c.shards, message.StopReport{ManifestEntries: message.EntriesByDir{}}
	if remaining == 0 {
		c.closeLog(all)
		return
	}
	for i := range c.shards {
		machine.SendRequest(&c.Machine, i+1, machine.NoVersion, message.StopRequest{}, func(report message.StopReport) {
			all = all.Add(report)
			if remaining--; remaining == 0 {
				c.closeLog(all)
			}
		})
	}
}

// closeLog closes the manifests and the metadata log, and stops the node.
func (c *Controller) closeLog(report message.StopReport) {
	if c.quorum != nil {
		c.quorum.Resign(c.Now, c.Out) // saves the others an election timeout
	}
	log := c.replica()
	if log == nil { // it is being reopened in the other role
		c.stop(report.Err)
		return
	}
	c.Start(func(t *env.Task) error {
		if err := c.closeManifests(t, report.ManifestEntries); err != nil {
			t.Out().Logf(env.Warn, "cannot save which logs are closed, the next start checks all of them: %v", err)
		}
		if report.Err == nil && report.UnsavedLogs == 0 && len(c.oldJournals) == 0 {
			if err := c.writeCleanShutdownFiles(t); err != nil {
				t.Out().Logf(env.Warn, "cannot write the clean shutdown marker, the next start treats this as an unclean shutdown: %v", err)
			}
		}
		c.closeHistory(t)
		return log.Close(t)
	}, func(err error) { c.stop(errors.Join(report.Err, err)) })
}

// stop ends the node with the effect Stopped, once.
func (c *Controller) stop(err error) {
	if !c.hasStopped {
		c.hasStopped = true
		c.Out.Emit(env.Stopped{Err: err})
	}
}
