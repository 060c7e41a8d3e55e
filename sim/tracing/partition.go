package tracing

import (
	"slices"
	"time"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/sim/world"
)

// partitionTrace is the trace of a partition while it is recorded.
type partitionTrace struct {
	name           string
	brokers        []int32 // that have a replica, ascending
	first          Entry
	firstUp        []int
	active         []int
	epoch          int32 // the latest partition epoch
	lastEntry      Entry // the metadata of that epoch
	metalogIndex   []int // index in the metadata log of the specification, from 1, by partition epoch
	replicas       []*replica
	epochsSeen     [][]int64 // by replica: broker epochs since the partition was created, without the first
	registeredDead []int     // replicas of processes that were registered only after they had ended
	lines          []*line
	endReason      string
}

// replica is the last known state of a replica.
type replica struct {
	up              bool  // its process runs and is registered
	registeredAt    int32 // partition epoch at the registration; the replica does nothing before it has applied it
	applied         int32
	loaded          bool
	end             int64
	durable         int64
	highWatermark   int64
	proposing       bool
	joining         int32
	proposedISR     []int32  // the ISR of the proposed change
	reportsLoss     bool     // synced records are missing, and the controller does not know it yet
	hasReportedLoss bool     // a report of this process may still arrive
	beingWiped      bool     // a fault is about to destroy its storage
	storageLost     bool     // its storage was lost and no process has registered since
	lastOwner       env.UUID // incarnation of the last process that may have used the lost storage
	reopened        *reopenedLog
	spans           []*span // not on disk yet
	readPosition    filePosition
}

// reopenedLog is what the next process finds of a log after a crash.
type reopenedLog struct {
	durable            int64 // before the crash; if the log ends below it, storage was lost
	reportsLoss        bool  // the next process reports a loss, for example of a damaged journal
	end, highWatermark int64
	span               *span   // the whole log; nil: it was not opened
	unwrittenSpans     []*span // appended before the crash but not written; a journal may have them
}

// line is an unfinished Line, in which offsets are not converted to batches yet.
type line struct {
	at    time.Duration
	acts  []act
	after []change
}

// act is an action whose offsets are not converted to batches yet.
type act struct {
	name     string
	replica  int
	n        int64 // an offset in the replica's log
	extra    int64 // another argument
	set      []int
	span     *span        // what was written or fetched
	reopened *reopenedLog // for Crash
}

// change is a changed variable whose offsets are not converted to batches yet.
type change struct {
	name     string
	replica  int
	n        int64
	set      []int
	entry    Entry
	span     *span
	reopened *reopenedLog
}

// startTrace starts the trace of a partition that was just created.
func (r *Recorder) startTrace(k partitionKey, topic string, m *meta.Partition) {
	p := &partitionTrace{name: nameOf(topic, m.Index), brokers: sorted32(m.Replicas), epoch: m.PartitionEpoch}
	p.first = p.entry(m)
	p.lastEntry, p.metalogIndex = p.first, []int{1}
	p.epochsSeen = make([][]int64, len(p.brokers))
	for _, id := range p.brokers {
		x := &replica{joining: -1}
		p.replicas = append(p.replicas, x)
		if b := r.decidedImage.Broker(id); b != nil {
			x.up = r.isRunning(b)
		}
	}
	p.firstUp, p.active = p.upChange().set, p.activeChange(r).set
	if m.PartitionEpoch > 0 {
		p.endReason = "the creation of the partition was not recorded"
	}
	r.partitions[k] = p
	r.inOrder = append(r.inOrder, p)
}

// replica returns the replica with a number, from 1.
func (p *partitionTrace) replica(at int) *replica { return p.replicas[at-1] }

// processEnded handles the end of a process that has a replica.
func (p *partitionTrace) processEnded(now time.Duration, n *world.Node, at int, process env.UUID) {
	x := p.replica(at)
	unwritten := p.readBeforeEnd(n, x)
	wiped := x.beingWiped
	if x.up {
		p.crashed(now, at)
		x.reopened.unwrittenSpans = append(x.reopened.unwrittenSpans, unwritten...)
	}
	x.loaded, x.readPosition = false, filePosition{}
	if wiped {
		p.storageLost(now, at, process)
	}
}

// crashed records a crash of a replica.
func (p *partitionTrace) crashed(now time.Duration, at int) {
	x := p.replica(at)
	x.up, x.proposing, x.reportsLoss, x.hasReportedLoss = false, false, false, false
	if x.loaded || x.reopened == nil { // otherwise the log is still as the previous process left it
		x.reopened = &reopenedLog{durable: x.durable, end: x.durable, highWatermark: x.highWatermark}
	}
	l := p.newLine(now)
	l.acts = append(l.acts, act{name: "Crash", replica: at, reopened: x.reopened})
	l.after = append(l.after, p.upChange(), change{name: "applied", replica: at},
		change{name: "pending", replica: at, n: -1},
		change{name: "log", replica: at, reopened: x.reopened}, change{
			name: "durable", replica: at, reopened: x.reopened,
		},
		change{name: "hw", replica: at, reopened: x.reopened})
}

// storageLost records that a replica has lost its storage while no process runs. process is the
// last one that may have used it. A replica that has no storage left loses nothing.
func (p *partitionTrace) storageLost(now time.Duration, at int, process env.UUID) {
	x := p.replica(at)
	x.beingWiped, x.reopened, x.spans = false, nil, nil
	x.end, x.durable, x.highWatermark = 0, 0, 0
	if x.storageLost {
		return
	}
	x.storageLost, x.lastOwner = true, process
	l := p.newLine(now)
	l.acts = append(l.acts, act{name: "LoseStorage", replica: at})
	for _, name := range []string{"log", "durable", "hw"} {
		l.after = append(l.after, change{name: name, replica: at})
	}
}

// ordinal returns the number of a broker epoch since the partition was created.
func (p *partitionTrace) ordinal(at int, epoch int64) int64 {
	return int64(slices.Index(p.epochsSeen[at-1], epoch) + 1)
}
