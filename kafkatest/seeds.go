package kafkatest

import (
	"fmt"
	"os"
	"path"
	"runtime"
	"slices"
	"sync"
	"testing"
	"testing/synctest"

	"odradek/kafkatest/inprocess"
)

// Clock says in which time [Seeds] runs a test.
type Clock int

const (
	// VirtualTime is that of testing/synctest. It works with franz-go, and needs "go test -tags synctests".
	VirtualTime Clock = iota
	// RealTime works with every client. The cluster listens on TCP.
	RealTime
)

// seedsVariable is the environment variable that replaces the seeds of all tests.
const seedsVariable = "KAFKATEST_SEEDS"

// realTimeSeeds is the number of seeds that run at once in real time, in which they mostly wait.
const realTimeSeeds = 16

// Seeds runs a test for each seed from 0 to count-1, as subtests that run at the same time. The test starts a cluster,
// and passes its seed to [Cluster.Chaos]. Four consecutive seeds have all themes of faults, and twelve have every
// fault. At the end Seeds logs which faults hit the application, and fails if none did.
//
// "go test -run TestBilling/seed_3" runs one of the seeds. KAFKATEST_SEEDS=100..200 in the environment replaces them
// with those from 100 to 199.
func Seeds(t *testing.T, clock Clock, count int, test func(t *testing.T, seed uint64)) {
	t.Helper()
	from, to := seedRange(t, count)
	s := &seedRuns{hits: inprocess.Hits{}}
	runsByTest.Store(t.Name(), s)
	defer runsByTest.Delete(t.Name())
	slots := make(chan struct{}, runtime.GOMAXPROCS(0))
	if clock == RealTime {
		slots = make(chan struct{}, realTimeSeeds)
	}
	var running sync.WaitGroup
	for seed := from; seed < to; seed++ {
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { s.run(t, clock, seed, test) })
		})
	}
	running.Wait()
	s.report(t)
}

func seedRange(t *testing.T, count int) (from, to uint64) {
	t.Helper()
	if isInSynctest() || count < 1 {
		t.Fatal("kafkatest: call Seeds outside of synctest.Test, and with at least one seed")
	}
	text := os.Getenv(seedsVariable)
	if text == "" {
		return 0, uint64(count)
	}
	_, err := fmt.Sscanf(text, "%d..%d", &from, &to)
	if err != nil || from >= to {
		t.Fatalf("kafkatest: %s=%s: give a range of seeds, such as 0..100", seedsVariable, text)
	}
	return from, to
}

// runsByTest has the *seedRuns of each test that is in Seeds, by its name.
var runsByTest sync.Map

// seedRuns collects the results of the seeds of a test.
type seedRuns struct {
	mu     sync.Mutex
	count  int
	failed []uint64
	hits   inprocess.Hits
}

func (s *seedRuns) run(t *testing.T, clock Clock, seed uint64, test func(*testing.T, uint64)) {
	t.Cleanup(func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		if t.Failed() {
			s.failed = append(s.failed, seed)
		}
		if !t.Skipped() {
			s.count++
		}
	})
	if clock == RealTime {
		test(t, seed)
		return
	}
	synctest.Test(t, func(t *testing.T) { test(t, seed) })
}

func (s *seedRuns) report(t *testing.T) {
	t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	slices.Sort(s.failed)
	switch {
	case s.count == 0:
	case len(s.failed) > 0:
		t.Logf("%d of %d seeds failed: %v; %v", len(s.failed), s.count, s.failed, s.hits)
	case s.hits.Total().Hit == 0:
		t.Error("kafkatest: no fault hit the application; call Chaos with the seed, and keep the application busy")
	default:
		t.Logf("%d seeds passed; %v", s.count, s.hits)
	}
}

// reportHits adds the hits of a cluster to those of its call of Seeds. Without one, it logs them.
func (c *Cluster) reportHits() {
	hits := c.nodes.Hits()
	if len(hits) == 0 {
		return
	}
	for name := c.t.Name(); name != "."; name = path.Dir(name) {
		if runs, exists := runsByTest.Load(name); exists {
			s := runs.(*seedRuns)
			s.mu.Lock()
			defer s.mu.Unlock()
			s.hits.Add(hits)
			return
		}
	}
	c.log(hits.String())
}
