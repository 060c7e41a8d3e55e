package core_test

import (
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"log/slog"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"testing"
	"time"

	"odradek/streams/internal/core"
	"odradek/streams/internal/disk"
	"odradek/streams/internal/memory"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// harness runs functions as the operator of one task, with a real disk.
type harness struct {
	t       *testing.T
	plan    *core.Plan
	cluster *memory.Cluster
	disk    *disk.Disk
	now     time.Time
	worker  *core.Worker
}

func newHarness(t *testing.T) *harness {
	d, err := disk.Open(t.TempDir(), 0, slog.Default())
	must(t, err)
	t.Cleanup(func() { must(t, d.Close()) })
	h := &harness{t: t, plan: newPlan(t, 1, func(string) int32 { return 1 }), cluster: memory.NewCluster(), disk: d}
	h.restart()
	return h
}

func (h *harness) restart() {
	w, err := core.NewWorker(core.Config{
		Plan: h.plan, Client: h.cluster.NewClient(), Disk: h.disk, Context: h.t.Context(),
		Host: memory.Host(func() time.Time { return h.now }), Log: slog.New(slog.DiscardHandler), CacheBytes: 50_000,
	})
	must(h.t, err)
	must(h.t, w.Assign(core.Assignment{Active: []core.TaskID{0}}))
	h.worker = w
}

func (h *harness) commit(do func(*core.State)) {
	h.plan.Sources[0].Readers = []core.Reader{
		{Operator: &core.Operator{}, Read: func(t *core.Task, _ *core.Record) { do(t.State(h.plan.Stores[0])) }},
	}
	in := core.Partition{Topic: "in0"}
	for h.cluster.Append(in, core.Record{}); h.cluster.Commits[in].Offset < h.cluster.End(in); {
		must(h.t, h.worker.Step())
	}
}

func TestStateEqualsAMapThroughEvictionsAndRestarts(t *testing.T) {
	h, m := newHarness(t), &stateModel{t: t, random: rand.New(rand.NewPCG(1, 2)), values: map[string]string{}}
	for range 200 {
		h.commit(func(s *core.State) {
			for range m.random.IntN(400) {
				m.change(s)
				if m.random.IntN(300) == 0 {
					m.expire(s)
				}
			}
		})
		if m.random.IntN(10) == 0 {
			h.restart()
		}
	}
}

// Each round fills a bucket, and only the last three are in use.
func TestDroppedBucketsLeaveTheDiskAndTheChangelog(t *testing.T) {
	const rounds, keys, inUse = 60, 300, 3
	h, changelog := newHarness(t), core.Partition{Topic: "log0"}
	keyAt := func(round, i int) []byte { return core.AppendTimedKey(nil, 1, int64(round), fmt.Append(nil, i)) }
	for round := range rounds {
		h.commit(func(s *core.State) {
			oldest := max(0, round-inUse+1)
			s.DropBuckets(1, int64(oldest))
			for i := range keys {
				s.GetInBucket(keyAt(round, i))
				s.InsertInBucket(keyAt(round, i), []byte("v"))
				if s.GetInBucket(keyAt(oldest, i)) == nil {
					t.Errorf("round %d: key %d of bucket %d is missing", round, i, oldest)
				}
			}
		})
		if round%7 == 0 {
			h.restart()
		}
	}
	logged, stored := map[string]bool{}, map[string]bool{}
	for _, r := range h.cluster.Logs[changelog] {
		logged[string(r.Key)] = true
		if r.Value == nil {
			delete(logged, string(r.Key))
		}
	}
	must(t, h.disk.Store(changelog).Scan(nil, nil, func(key, _ []byte) bool {
		stored[string(key)] = true
		return true
	}))
	if want := (inUse + 1) * keys; len(stored) != want || !maps.Equal(logged, stored) { // deletions lag by a commit
		t.Errorf("the disk has %d keys and the changelog %d, want the same %d", len(stored), len(logged), want)
	}
}

type stateModel struct {
	t      *testing.T
	random *rand.Rand
	values map[string]string
	limit  int64
}

func (m *stateModel) change(s *core.State) {
	key := core.AppendTimedKey(nil, 1, m.limit+m.random.Int64N(5), []byte{byte(m.random.Uint32())})
	want, value := m.values[string(key)], fmt.Sprint(m.random.Uint32())
	if got := s.GetInBucket(key); string(got) != want {
		m.t.Fatalf("%x is %q, want %q", key, got, want)
	}
	m.values[string(key)] = value
	switch {
	case want == "":
		s.Insert(key, []byte(value))
	case m.random.IntN(2) == 0:
		s.Put(key, []byte(value))
	default:
		s.Put(key, nil)
		delete(m.values, string(key))
	}
}

func (m *stateModel) expire(s *core.State) {
	m.limit += m.random.Int64N(3)
	for _, want := range append(slices.Sorted(maps.Keys(m.values)), "") {
		if want != "" && core.TimeOfKey([]byte(want)) >= m.limit {
			want = ""
		}
		if key, value := s.TakeExpired(1, m.limit); string(key) != want || string(value) != m.values[want] {
			m.t.Fatalf("%x expired, want %x", key, want)
		}
		delete(m.values, want)
	}
}

func TestALocalCopyIsReplacedIfDeletionsMayHaveBeenCompactedAway(t *testing.T) {
	for age, want := range map[time.Duration]string{time.Hour: "old", 2 * core.TombstoneRetention: ""} {
		h, changelog := newHarness(t), core.Partition{Topic: "log0"}
		h.commit(func(s *core.State) { s.Put([]byte("k"), []byte("old")) })
		h.cluster.Logs[changelog] = slices.Repeat([]core.Record{{Key: []byte("other")}}, 3)
		h.now = h.now.Add(age)
		h.restart()
		h.commit(func(s *core.State) {
			if got := s.Get([]byte("k")); string(got) != want {
				t.Errorf("after %v: %q, want %q", age, got, want)
			}
		})
	}
}

func TestThePackageHasNoGoroutinesClockOrIO(t *testing.T) {
	pkg, err := build.ImportDir(".", 0)
	must(t, err)
	if slices.ContainsFunc(pkg.Imports, regexp.MustCompile(`^(os|net|sync)\b|rand|franz|pebble`).MatchString) {
		t.Error("imports:", pkg.Imports)
	}
	clock := regexp.MustCompile(`^time (Now|Since|Until|Sleep|After|Tick|New)`)
	for _, name := range pkg.GoFiles {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
		must(t, err)
		for n := range ast.Preorder(file) {
			switch n := n.(type) {
			case *ast.GoStmt, *ast.ChanType:
				t.Errorf("%s has a %T", name, n)
			case *ast.SelectorExpr:
				if clock.MatchString(fmt.Sprint(n.X, n.Sel)) {
					t.Errorf("%s uses time.%v", name, n.Sel)
				}
			}
		}
	}
}
