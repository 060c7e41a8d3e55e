package tracing

import (
	"reflect"
	"testing"

	"odradek/faults"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/sim/campaign"
)

// batchAt returns a batch with one record.
func batchAt(crc uint32, offset int64, epoch int32) batch {
	return batch{batchID{crc, offset, offset + 1}, epoch}
}

// twoReplicaTrace returns the trace of a partition with two replicas.
func twoReplicaTrace(lines ...*line) Trace {
	p := &partitionTrace{name: "t-0", brokers: []int32{1, 2}, lines: lines}
	return p.finish(1, 1)
}

// writeLine returns a line in which the leader of epoch 3 writes batches.
func writeLine(replica int, batches ...batch) *line {
	sp := &span{epoch: 3, leader: replica, batches: batches}
	return &line{
		acts:  []act{{name: "Write", replica: replica, span: sp}},
		after: []change{{name: "log", replica: replica, span: sp}},
	}
}

func fetchLine(replica int, batches ...batch) *line {
	sp := &span{epoch: 3, leader: 1, batches: batches}
	return &line{
		acts:  []act{{name: "Fetch", replica: replica, span: sp}},
		after: []change{{name: "log", replica: replica, span: sp}},
	}
}

func TestBatchesHaveTheSameValueAtAllOffsets(t *testing.T) {
	got := twoReplicaTrace(writeLine(1, batchAt(7, 0, 3), batchAt(8, 1, 3)),
		fetchLine(2, batchAt(7, 0, 3), batchAt(8, 1, 3)))
	want := []Batch{{3, 1}, {3, 2}}
	for i, l := range got.Lines {
		if !reflect.DeepEqual(l.After[0].Batches, want) {
			t.Errorf("line %d: %v", i, l.After[0].Batches)
		}
	}
	if acts := got.Lines[0].Actions; len(acts) != 2 || acts[1].Args[0] != 2 {
		t.Errorf("two batches are written by %v", acts)
	}
}

func TestABatchThatAClientWritesOnceMoreIsAnotherOne(t *testing.T) {
	again := writeLine(2, batchAt(7, 0, 4))
	got := twoReplicaTrace(writeLine(1, batchAt(7, 0, 3)), again, fetchLine(1, batchAt(7, 0, 3)))
	if b := got.Lines[2].After[0].Batches; len(b) != 1 || b[0] != (Batch{3, 1}) {
		t.Errorf("%v", b)
	}
}

func TestABatchThatNoLeaderWroteHasAValueOfItsOwn(t *testing.T) {
	got := twoReplicaTrace(writeLine(1, batchAt(7, 0, 3)), fetchLine(2, batchAt(9, 0, 3)))
	if b := got.Lines[1].After[0].Batches; len(b) != 1 || b[0].Value < unknownValue {
		t.Errorf("%v", b)
	}
}

func TestUnwrittenFollowerRecordsAreTheLeaders(t *testing.T) {
	got := twoReplicaTrace(writeLine(1, batchAt(7, 0, 3), batchAt(8, 1, 3)), fetchLine(2, batch{batchID{0, 0, 2}, -1}))
	if b := got.Lines[1].After[0].Batches; !reflect.DeepEqual(b, []Batch{{3, 1}, {3, 2}}) {
		t.Errorf("%v", b)
	}
}

// crashLine returns a line in which a process ends that had everything below acked durable. The
// next process finds the batches found.
func crashLine(replica int, acked int64, found ...batch) *line {
	o := &reopenedLog{durable: acked, end: int64(len(found)), span: &span{batches: found}}
	return &line{acts: []act{{name: "Crash", replica: replica, reopened: o}},
		after: []change{{name: "log", replica: replica, reopened: o}, {name: "durable", replica: replica, reopened: o}}}
}

func TestCrashLeavesTheStateOfTheNextProcess(t *testing.T) {
	got := twoReplicaTrace(writeLine(1, batchAt(7, 0, 3), batchAt(8, 1, 3), batchAt(9, 2, 3)),
		crashLine(1, 1, batchAt(7, 0, 3), batchAt(8, 1, 3)))
	l := got.Lines[1]
	if len(l.Actions) != 1 || l.Actions[0].Args[0] != 2 || l.After[0].N != 2 || l.After[1].N != 2 {
		t.Errorf("%+v", l)
	}
}

func TestACrashThatLeavesLessThanWasDurableIsALoss(t *testing.T) {
	got := twoReplicaTrace(writeLine(1, batchAt(7, 0, 3), batchAt(8, 1, 3), batchAt(9, 2, 3)),
		crashLine(1, 2, batchAt(7, 0, 3)))
	l := got.Lines[1]
	if len(l.Actions) != 2 || l.Actions[0].Args[0] != 2 || l.Actions[1].Name != "LoseStorage" ||
		l.Actions[1].Args[0] != 1 {
		t.Errorf("%+v", l.Actions)
	}
}

func TestAProcessThatOpenedNoLogLeavesItAsTheOneBefore(t *testing.T) {
	p := &partitionTrace{brokers: []int32{1}, replicas: []*replica{{up: true, loaded: true, end: 3, durable: 2}}}
	x := p.replica(1)
	p.crashed(0, 1)
	x.loaded = false
	p.crashed(1, 1)
	x.reopened.end, x.reopened.span = 3, &span{batches: []batch{batchAt(7, 0, 3), batchAt(8, 1, 3), batchAt(9, 2, 3)}}
	for i, l := range p.finish(1, 1).Lines {
		if len(l.Actions) != 1 || l.Actions[0].Args[0] != 3 {
			t.Errorf("line %d: %+v", i, l.Actions)
		}
	}
}

func TestUnwrittenRecordsAreTakenFromTheJournal(t *testing.T) {
	s := &span{batches: []batch{batchAt(7, 0, 3), {batchID{0, 1, 4}, -1}}}
	s.fillFrom(&span{batches: []batch{batchAt(7, 0, 3), batchAt(8, 1, 3), batchAt(9, 2, 3)}})
	want := []batch{batchAt(7, 0, 3), batchAt(8, 1, 3), batchAt(9, 2, 3), {batchID{0, 3, 4}, -1}}
	if !reflect.DeepEqual(s.batches, want) {
		t.Errorf("%v", s.batches)
	}
}

func TestLostStorageIsReportedOnce(t *testing.T) {
	p := &partitionTrace{brokers: []int32{1}, replicas: []*replica{{end: 3, durable: 3}}}
	p.storageLost(0, 1, env.UUID{1})
	p.storageLost(1, 1, env.UUID{2})
	if len(p.lines) != 1 {
		t.Errorf("%d lines", len(p.lines))
	}
	if !p.lostStorageOf(1, &meta.Broker{Incarnation: env.UUID{1}}) ||
		p.lostStorageOf(1, &meta.Broker{Incarnation: env.UUID{2}}) {
		t.Errorf("the first process had it, the second not")
	}
}

func TestAProcessMaySayItselfThatStorageWasLost(t *testing.T) {
	l := crashLine(1, 1, batchAt(7, 0, 3))
	l.acts[0].reopened.reportsLoss = true
	acts := twoReplicaTrace(writeLine(1, batchAt(7, 0, 3)), l).Lines[1].Actions
	if len(acts) != 2 || acts[1].Name != "LoseStorage" || acts[1].Args[0] != 1 {
		t.Errorf("%+v", acts)
	}
}

func TestAppendsAfterATruncationLeaveOtherReplicasUnchanged(t *testing.T) {
	cut := &line{acts: []act{{name: "Truncate", replica: 1, n: 1}}, after: []change{{name: "log", replica: 1}}}
	got := twoReplicaTrace(writeLine(1, batchAt(7, 0, 3), batchAt(8, 1, 3)), cut, writeLine(1, batchAt(9, 1, 4)),
		fetchLine(2, batchAt(7, 0, 3), batchAt(8, 1, 3)))
	if b := got.Lines[3].After[0].Batches; !reflect.DeepEqual(b, []Batch{{3, 1}, {3, 2}}) {
		t.Errorf("%v", b)
	}
}

func TestAPlainRunHasNoFaultsOfDisksThatFail(t *testing.T) {
	plan := faults.Plan{
		{Kind: faults.EIOSync}, {Kind: faults.PowerCut}, {Kind: faults.DiskFull}, {Kind: faults.FlipIndex},
	}
	if got := SimplifyPlan(plan); len(got) != 1 || got[0].Kind != faults.PowerCut {
		t.Errorf("%v", got)
	}
	if SimplifyPlan(nil) == nil {
		t.Error("nil would have the run draw faults")
	}
	var k campaign.Params
	k.Workload.Retention, k.Workload.Admin.DeleteAll = 1, true
	k = SimplifyParams(k)
	if k.Workload.Retention != 0 || k.Workload.Admin.DeleteAll || !k.Workload.Admin.KeepMinISR {
		t.Errorf("%+v", k)
	}
}

// A closed log reports the end that the manifest has. It notices a loss only when it is opened.
// Seed 1 of the campaign truncate-tail.
func TestALossThatIsNoticedLateIsNoTruncation(t *testing.T) {
	noticed := &line{
		acts: []act{{name: "Truncate", replica: 1, n: 1}}, after: []change{{name: "log", replica: 1, n: 1}},
	}
	got := twoReplicaTrace(writeLine(1, batchAt(7, 0, 3), batchAt(8, 1, 3)), crashLine(1, 2, batchAt(7, 0, 3)), noticed)
	if len(got.Lines) != 2 {
		t.Errorf("the last line is %+v", got.Lines[len(got.Lines)-1])
	}
}
