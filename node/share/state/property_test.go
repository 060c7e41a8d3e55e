package state

import (
	"cmp"
	"reflect"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"pgregory.net/rapid"
)

const modelOffsets = 24

// model is a share partition that keeps all writes for each offset.
type model struct {
	stateEpoch, leaderEpoch int32
	start                   int64
	writes                  [modelOffsets][]delivery
}

func (m *model) add(v value) {
	m.start = max(m.start, v.start)
	for _, b := range v.batches {
		for offset := b.first; offset <= b.last; offset++ {
			m.writes[offset] = append(m.writes[offset], b.delivery)
		}
	}
}

// batches returns the fewest batches for the state. choose returns the delivery that results from some writes.
func (m *model) batches(choose func([]delivery) delivery) (all batches) {
	for offset := max(m.start, 0); offset < modelOffsets; offset++ {
		if len(m.writes[offset]) == 0 {
			continue
		}
		d := choose(m.writes[offset])
		if n := len(all); n > 0 && all[n-1].last == offset-1 && all[n-1].delivery == d {
			all[n-1].last++
		} else {
			all = append(all, batch{offset, offset, d})
		}
	}
	return all
}

func chooseFurthest(writes []delivery) (d delivery) {
	for _, w := range writes {
		d = delivery{max(d.state, w.state), max(d.count, w.count)}
	}
	if d.state == archiving && slices.ContainsFunc(writes, delivery.isFinished) {
		d.state = archived
	}
	return d
}

func chooseAsKafka(writes []delivery) delivery {
	return slices.MaxFunc(writes, func(a, b delivery) int { return cmp.Or(int(a.count-b.count), int(a.state-b.state)) })
}

func (m *model) errorForLeader(epoch int32) error {
	switch {
	case m == nil:
		return kerr.InvalidRequest
	case epoch < m.leaderEpoch:
		return kerr.FencedLeaderEpoch
	}
	return nil
}

var (
	groups   = []string{"a", "b"}
	anyGroup = rapid.SampledFrom(groups)
	anyEpoch = rapid.Int32Range(0, 2)
	anyStart = rapid.Int64Range(unknown, modelOffsets/2)
	anyBatch = rapid.Custom(func(t *rapid.T) batch {
		first := rapid.Int64Range(0, modelOffsets-1).Draw(t, "first")
		state := rapid.SampledFrom([]int8{available, acknowledged, archiving, archived}).Draw(t, "state")
		count := rapid.Int16Range(0, 3).Draw(t, "count")
		return batch{first, rapid.Int64Range(first, modelOffsets-1).Draw(t, "last"), delivery{state, count}}
	})
)

// comparison sends the same requests to a Coordinator and to models. Its exported methods are the actions.
type comparison struct {
	h      *harness
	models map[string]*model
}

func (x *comparison) Initialize(t *rapid.T) {
	group, epoch, start := anyGroup.Draw(t, "group"), anyEpoch.Draw(t, "epoch"), anyStart.Draw(t, "start")
	var want error
	switch m := cmp.Or(x.models[group], &model{stateEpoch: -1}); {
	case epoch < m.stateEpoch:
		want = kerr.FencedStateEpoch
	case epoch > m.stateEpoch:
		x.models[group] = &model{stateEpoch: epoch, leaderEpoch: m.leaderEpoch, start: start}
	}
	x.h.expect(x.h.initialize(group, epoch, start), want)
}

func (x *comparison) Read(t *rapid.T) {
	group, epoch := anyGroup.Draw(t, "group"), anyEpoch.Draw(t, "epoch")
	m := x.models[group]
	got, err := x.h.read(group, epoch)
	x.h.expect(err, m.errorForLeader(epoch))
	if err != nil {
		return
	}
	m.leaderEpoch = epoch
	want := value{stateEpoch: m.stateEpoch, start: m.start, batches: m.batches(chooseFurthest)}
	if !reflect.DeepEqual(got, want) {
		t.Fatalf("read %+v, want %+v", got, want)
	}
}

// Write tries all pairs of epochs.
func (x *comparison) Write(t *rapid.T) {
	group := anyGroup.Draw(t, "group")
	m := x.models[group]
	for i := range int32(9) {
		v := value{stateEpoch: i % 3, leaderEpoch: i / 3, start: anyStart.Draw(t, "start")}
		v.batches = rapid.SliceOfN(anyBatch, 0, 4).Draw(t, "batches")
		want := m.errorForLeader(v.leaderEpoch)
		if want == nil && v.stateEpoch != m.stateEpoch {
			want = kerr.FencedStateEpoch
		}
		x.h.expect(x.h.write(group, v), want)
		if want == nil {
			m.add(v)
		}
	}
}

func (x *comparison) Delete(t *rapid.T) {
	group := anyGroup.Draw(t, "group")
	x.h.expect(x.h.delete(group), nil)
	delete(x.models, group)
}

func (x *comparison) CleanUp(*rapid.T) { x.h.cleanUp(1) }

// Move loads the log on a replica that may not have pruned it yet.
func (x *comparison) Move(t *rapid.T) {
	x.h.load(x.h.start - rapid.Int64Range(0, x.h.start).Draw(t, "unpruned"))
}

// Check replays the log with Kafka's rule for overlapping batches.
func (x *comparison) Check(t *rapid.T) {
	replayed := map[string]*model{}
	for _, r := range x.h.log[x.h.start:] {
		e, err := decode(r)
		x.h.expect(err, nil)
		if e.value == nil {
			delete(replayed, e.key.group)
			continue
		}
		if e.recordType == snapshotType || replayed[e.key.group] == nil {
			replayed[e.key.group] = &model{start: unknown}
		}
		replayed[e.key.group].add(*e.value)
	}
	for _, group := range groups {
		got, want := cmp.Or(replayed[group], &model{start: -2}), cmp.Or(x.models[group], &model{start: -2})
		if got.start != want.start || !slices.Equal(got.batches(chooseAsKafka), want.batches(chooseFurthest)) {
			t.Fatalf("Kafka would load %v for group %s, want %v", got, group, want)
		}
	}
}

func TestTheStateIsThatOfTheModelAcrossSnapshotsPruningAndMoves(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h := newHarness(t, rapid.IntRange(0, 10).Draw(t, "updates"))
		t.Repeat(rapid.StateMachineActions(&comparison{h, map[string]*model{}}))
	})
}
