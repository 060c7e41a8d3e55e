package driver

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/node/meta"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/groups"
	"odradek/sim/workload/tiered"
	"odradek/sim/workload/unclean"
)

// A Driver has the clients of one generation (see workload.RestoreParams):
//
//	Setup -> Start -> AwaitBackup -> End -> ... restore ...
//	  -> Successor: StartOperations -> Continue -> DeleteOwnTopics -> Setup -> ...

// AwaitBackup lets the clients work for at least a time, and until the newest checkpoint can be restored. It returns
// false if the workload has ended before that.
func (d *Driver) AwaitBackup(after time.Duration) bool {
	w := d.env.World
	w.RunFor(after)
	for range 100 {
		if head := tiered.Head(w.Store); head != nil && d.CanContinueWith(tiered.ImageOf(w.Store, head.Checkpoint)) {
			return w.Violation() == nil && w.Crash() == nil
		}
		w.RunFor(min(d.startedAt+d.env.Params.Length-w.Now(), d.env.Params.Length/50))
	}
	return false
}

// CanContinueWith reports whether a checkpoint has the shared topics, and they are tiered there.
func (d *Driver) CanContinueWith(image *meta.Image) bool {
	isMissing := func(name string) bool { return image == nil || !tiered.IsEnabled(image, name) }
	return !slices.ContainsFunc(d.env.TopicNames, isMissing)
}

// End ends all clients at once. It reports whether they have seen nothing wrong.
func (d *Driver) End() bool {
	d.env.End()
	return len(d.env.Errors) == 0 && checker.CheckWithPorcupine(d.env.History, d.checkerOptions()).Valid()
}

// Successor returns the Driver of the next generation.
func (d *Driver) Successor() *Driver {
	e := d.env.Successor()
	return &Driver{env: e, workloads: newWorkloads(e)}
}

// StartOperations starts the clients that need no history, while the restored nodes start and download their logs.
func (d *Driver) StartOperations() {
	d.add("moves", "upgrade", "scaling")
	if d.env.Params.Tiered.Damages == 0 { // otherwise its topic may have lost its first records
		d.add("unclean")
	}
	d.startAdded()
	d.workloads.admin.ReassignDuringRestore()
}

// Continue reads the restored cluster. origin is the generation that has written the checkpoint. The records must fit
// its history, except that those return which it has deleted after the checkpoint.
func (d *Driver) Continue(restored tiered.Restored, origin *Driver) {
	d.env.InheritProducerIDs(origin.env)
	d.workloads.tiers.Continue(restored, origin.env.History, groups.Names(d.env.Params.Groups), d.continuedTopic())
	o := origin.checkerOptions()
	o.Allow = append(o.Allow, "read-below-log-start")
	if result := checker.Check(origin.env.History, o); !result.Valid() {
		d.env.ReportError("the restored records do not fit the history of the old cluster: %v", result)
	}
}

// continuedTopic returns the restored topic to which StartOperations has let clients write, or "".
func (d *Driver) continuedTopic() string {
	if slices.Contains(d.added, "unclean") {
		return unclean.FaultsTopic
	}
	return ""
}

// DeleteOwnTopics deletes the restored topics that workloads create again. It is called without faults.
func (d *Driver) DeleteOwnTopics() {
	d.env.Eventually(client.SetupTimeout, func() string {
		for _, n := range d.env.Nodes {
			im := n.Image()
			if im == nil {
				return "after the restore, a node has no metadata"
			}
			if req := deletionOfOwnTopics(im, d.continuedTopic()); len(req.Topics) > 0 {
				d.env.Admin.Call(n.Index(), req)
				return "after the restore, topics cannot be deleted"
			}
		}
		return ""
	})
}

// deletionOfOwnTopics returns the request of DeleteOwnTopics. It has ids instead of names, because a request that has
// timed out may take effect after the topics were created again.
func deletionOfOwnTopics(im *meta.Image, inUse string) *kmsg.DeleteTopicsRequest {
	req := &kmsg.DeleteTopicsRequest{Version: 6, TimeoutMillis: 1000}
	for _, name := range []string{workload.TxnTopic, workload.SecondTxnTopic, unclean.FaultsTopic} {
		if t := im.Topic(name); t != nil && name != inUse {
			req.Topics = append(req.Topics, kmsg.DeleteTopicsRequestTopic{TopicID: t.ID})
		}
	}
	return req
}
