package diagnosis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"

	"odradek/admin"
	"odradek/admin/scale"
	"odradek/node/wire"
)

func brokerProblem(cause wire.Cause, id int32, text, remedy string) Problem {
	return Problem{cause, id, fmt.Sprintf("Broker %d %s", id, text), remedy}
}

func (c *Cluster) brokerProblems() (all []Problem) {
	replicas := map[int32]int{} // by broker
	for _, p := range c.partitions() {
		for _, id := range p.Replicas {
			replicas[id]++
		}
	}
	for _, b := range c.Brokers {
		all = append(all, c.serviceProblems(&b, replicas[b.NodeID])...)
		all = append(all, storageProblems(b.NodeID, b.Storage)...)
		delete(replicas, b.NodeID)
	}
	for _, id := range slices.Sorted(maps.Keys(replicas)) {
		text := fmt.Sprintf("is not registered, and has %d replicas", replicas[id])
		all = append(all, brokerProblem(wire.CauseBrokerDown, id, text, c.startOrDrain(id, "Start it, or run: ")))
	}
	return all
}

// serviceProblems returns at most one problem: why a broker as a whole does not work.
func (c *Cluster) serviceProblems(b *Broker, replicas int) []Problem {
	const checkNode = "Check that its disks respond and that it reaches the voters, and read its log."
	p := brokerProblem(wire.CauseBrokerDown, b.NodeID, "", "")
	switch failure := b.health().Failure; {
	case b.IsFenced && b.Err == nil:
		p.Cause, p.Remedy = CauseBrokerFails, checkNode
		p.Text += "runs, but is fenced: " + cmp.Or(failure, "it is starting, or its heartbeats do not arrive")
	case b.IsFenced && replicas > 0:
		p.Text += fmt.Sprintf("is fenced, and has %d replicas", replicas)
		p.Remedy = c.startOrDrain(b.NodeID, "Start it. If it is lost, run: ")
	case b.IsFenced:
		p.Text += "is fenced, and has no replicas"
		p.Remedy = fmt.Sprintf("Start it, or run: odradek cluster remove %d", b.NodeID)
	case b.Err != nil:
		p.Text += fmt.Sprintf("does not respond at %s:%d (%s), but is not fenced", b.Host, b.Port, shortError(b.Err))
		p.Remedy = "Start it. If it runs, check that it does not hang, and that clients can reach this address."
	case c.Quorum != nil && failure != "":
		p.Cause, p.Remedy = CauseBrokerFails, checkNode
		p.Text += "reports: " + failure
	default:
		return nil
	}
	return []Problem{p}
}

// shortError returns the cause of a failed request without the address.
func shortError(err error) string {
	if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Sprintf("no response within %v", admin.BrokerTimeout)
	}
	if failed, ok := errors.AsType[*net.OpError](err); ok {
		return failed.Err.Error()
	}
	return err.Error()
}

// startOrDrain returns the remedy for a stopped broker with replicas. It names a drain, after prefix, only if that
// would be accepted.
func (c *Cluster) startOrDrain(id int32, prefix string) string {
	if c.Quorum == nil {
		return "Start it."
	}
	storage := map[int32]admin.Storage{}
	for _, b := range c.Brokers {
		storage[b.NodeID] = b.Storage
	}
	layout := scale.NewLayout(c.Nodes(), storage, c.Topics, c.Details)
	if len(c.blockedMoves()) > 0 && c.canCancelMoves() {
		prefix += "odradek cluster balance --cancel && "
		layout = layout.WithoutMoves()
	}
	if _, err := layout.Plan(scale.Goal{Drain: []int32{id}}); err != nil {
		return fmt.Sprintf(
			"Start it. If its disks are lost, see docs/operate/recovery.md. It cannot be drained now: %v.",
			err,
		)
	}
	return fmt.Sprintf("%sodradek cluster drain %d", prefix, id)
}

// minFreeBytes is the space below which a disk is nearly full. A full one reports 0, whatever its reserve.
const minFreeBytes = 64 << 20

func storageProblems(id int32, storage admin.Storage) (all []Problem) {
	add := func(cause wire.Cause, text, remedy string) {
		all = append(all, brokerProblem(cause, id, text, fmt.Sprintf(remedy, id)))
	}
	if storage.IsCordoned() {
		add(CauseSetting, "is cordoned, and gets no new replicas",
			"Finish with \"odradek cluster drain %d\", or run: odradek cluster drain %[1]d --cancel")
	}
	for _, dir := range storage.Dirs {
		switch {
		case dir.Err != nil:
			add(wire.CauseDisk, "has the offline log directory "+dir.Path,
				"Repair or replace the disk, and restart node %d: see docs/operate/recovery.md.")
		case dir.TotalBytes > 0 && dir.UsableBytes >= 0 && dir.UsableBytes < minFreeBytes:
			add(wire.CauseDisk, fmt.Sprintf("has only %d MiB for records in %s", dir.UsableBytes>>20, dir.Path),
				"A full disk takes no records. Make room on node %d: see docs/operate/recovery.md.")
		case dir.IsCordoned && !storage.IsCordoned():
			add(CauseSetting, "has the cordoned log directory "+dir.Path,
				`Empty it with "odradek cluster balance --execute", or delete cordoned.log.dirs of broker %d.`)
		}
	}
	return all
}
