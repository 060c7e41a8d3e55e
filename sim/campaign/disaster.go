package campaign

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"odradek/node/meta"
	"odradek/node/record"
	"odradek/sim/cluster"
	"odradek/sim/exemption"
	"odradek/sim/world"
)

// Disaster destroys the metadata quorum during the workload, and then follows docs/operate/recovery.md:
//
//	the survivors have all that is committed -> victims lose their disks, or get old metadata -> a pause
//	  -> Recovery: stop all nodes, "odradek cluster recover", start them -> the Operator adds the voters
//
// All other faults of the run go on meanwhile. No committed record, offset or transaction may be lost.
type Disaster struct {
	w        *world.World
	params   Params
	operator *Operator
	restores map[*world.Node][]func() // for the directories of each voter
	left     int                      // how often the quorum is still to be lost
	recovery *Recovery
	losses   int
}

// disasterRetryInterval is the time between two checks whether a disaster would lose committed data.
const disasterRetryInterval = 20 * time.Millisecond

// StartDisaster schedules the disasters of a run, whose workload starts now.
func StartDisaster(w *world.World, k Params, operator *Operator) *Disaster {
	d := &Disaster{w: w, params: k, operator: operator, left: k.Disaster.Times, restores: map[*world.Node][]func(){}}
	if d.left == 0 {
		return d
	}
	w.LosesQuorum, w.LosesMetadata = true, k.losesMetadata()
	if k.Disaster.Restores {
		w.After(k.Disaster.CopiedAt, d.backUp)
	}
	w.After(k.Disaster.At, d.destroyWhenAllowed)
	return d
}

// Wait cancels the disasters that have not happened, and runs the world until the last one is recovered from.
func (d *Disaster) Wait() error {
	d.left = 0
	if d.recovery == nil {
		return nil
	}
	if !d.w.RunUntil(operatorTimeout, d.recovery.IsDone) {
		return errors.Join(errors.New("the quorum was not recovered"), d.recovery.Err())
	}
	return d.recovery.Err()
}

// Losses returns how often a node has lost storage.
func (d *Disaster) Losses() int { return d.losses }

// backUp copies the metadata directories of the voters. A cold copy of a node that is only a controller has all its
// directories, so that its history does not show it the loss.
func (d *Disaster) backUp() {
	for _, i := range d.params.Cluster.Voters() {
		n := d.w.Nodes()[i]
		dirs := []string{cluster.MetadataDir}
		if d.params.Disaster.IsCold && d.params.Cluster.Controllers > 0 {
			dirs = n.Dirs()
		}
		for _, dir := range dirs {
			d.restores[n] = append(d.restores[n], n.BackUp(dir))
		}
		if d.params.Disaster.IsCold && !n.Down() {
			n.Kill()
			n.Start()
		}
	}
}

// destroyWhenAllowed draws victims until the others have all that is committed, and destroys their storage.
func (d *Disaster) destroyWhenAllowed() {
	if d.left == 0 {
		return
	}
	defer d.w.After(disasterRetryInterval, d.destroyWhenAllowed)
	if (d.recovery != nil && !d.recovery.IsDone()) || len(d.operator.inProgress) > 0 {
		return
	}
	victims, absent := d.drawVictims()
	lost := slices.Concat(victims, absent)
	if d.w.Exempts(exemption.QuorumSurvivors, !d.params.losesMetadata() && !d.isSurvivable(lost)) {
		return
	}
	d.left--
	d.losses += len(victims)
	for _, n := range victims {
		n.Hold()
		n.HasOtherLog = true
		if d.params.Disaster.Restores {
			n.PowerCut()
			for _, restore := range d.restores[n] {
				restore()
			}
		} else {
			n.Wipe()
		}
		if d.params.Disaster.RunsAgain {
			d.w.After(d.w.RandomDuration(0, 100*time.Millisecond), n.Release)
		}
	}
	d.recovery = &Recovery{Operator: d.operator, Params: d.params, Absent: absent, IsStale: d.params.losesMetadata()}
	pause := d.w.RandomDuration(101*time.Millisecond, 2*time.Second)
	if d.params.Disaster.RunsAgain {
		pause += 1500 * time.Millisecond // the voters hold an election
	}
	d.w.After(pause, d.recovery.Start)
}

// drawVictims returns so many voters that no majority is left, and at times a further broker. absent is at times a
// node that survives, but takes no part in the recovery.
func (d *Disaster) drawVictims() (victims, absent []*world.Node) {
	c, nodes, rng := d.params.Cluster, d.w.Nodes(), d.w.Rand
	voters := c.Voters()
	if !d.params.Disaster.Restores {
		rng.Shuffle(len(voters), func(i, j int) { voters[i], voters[j] = voters[j], voters[i] })
		least := (len(voters) + 1) / 2
		voters = voters[:least+rng.IntN(len(voters)-least+1)]
	}
	for _, i := range voters {
		victims = append(victims, nodes[i])
	}
	other := nodes[rng.IntN(c.Brokers)]
	switch {
	case slices.Contains(victims, other) || d.params.Disaster.Restores:
	case rng.IntN(4) == 0:
		victims = append(victims, other)
	case rng.IntN(4) > 0:
		absent = append(absent, other)
	}
	return victims, absent
}

// isSurvivable reports whether nothing that is committed is lost with these nodes: another node has the newest
// metadata, and each partition has a member of its ISR or ELR on another node. If the voters get old copies, all
// brokers must have the newest metadata, because one that is not ahead of the copies would go on with them.
func (d *Disaster) isSurvivable(lost []*world.Node) bool {
	im := d.w.NewestImage()
	if im == nil || !keepsEligibleReplicas(im, lost) {
		return false
	}
	complete := 0
	for _, n := range d.w.Nodes() {
		isVoter := slices.Contains(d.params.Cluster.Voters(), n.Index())
		switch last := lastMetadataRecord(n, !isVoter); {
		case last > im.Version():
			return false // it may be committed, and change an ISR
		case last == im.Version() && !slices.Contains(lost, n):
			complete++
		}
	}
	return complete > 0 && (!d.params.Disaster.Restores || complete == d.params.Cluster.Brokers)
}

func keepsEligibleReplicas(im *meta.Image, lost []*world.Node) bool {
	survives := func(id int32) bool {
		return !slices.ContainsFunc(lost, func(n *world.Node) bool { return n.Index() == int(id)-1 })
	}
	for t := range im.Topics() {
		for _, p := range t.Partitions {
			if !slices.ContainsFunc(slices.Concat(p.ISR, p.ELR), survives) {
				return false
			}
		}
	}
	return true
}

// lastMetadataRecord returns the offset of the last durable record of a node's metadata log, or the last one in its
// checkpoint; -1 if there is none. Control records count only in a log of which all records are committed.
func lastMetadataRecord(n *world.Node, isCommitted bool) int64 {
	last := int64(-1)
	visit := func(f world.DurableFile) {
		var end int64
		if _, err := fmt.Sscanf(f.Name, "%d-", &end); err == nil && strings.HasSuffix(f.Name, ".checkpoint") {
			last = max(last, end-1)
		}
		if !strings.HasSuffix(f.Name, ".log") {
			return
		}
		for b, err := range record.Batches(f.Data) {
			if err == nil && (isCommitted || !b.IsControl()) {
				last = max(last, b.LastOffset())
			}
		}
	}
	for _, dir := range n.Dirs() {
		n.Disk().EachDurable(dir+"/__cluster_metadata-0", visit)
	}
	return last
}
