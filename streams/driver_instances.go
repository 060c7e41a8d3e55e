package streams

import (
	"cmp"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"time"

	"odradek/streams/internal/core"
	"odradek/streams/internal/memory"
)

// maxBatchBytes is the default limit of franz-go.
const maxBatchBytes = 1_000_012

// testInstances are the cluster and the workers of a Driver. They share one disk, because each task
// has its own stores.
type testInstances struct {
	t          TB
	cluster    *memory.Cluster
	partitions int32
	random     *rand.Rand // nil without a seed
	now        time.Time
	keyless    int32 // counts the records without a key
	crashes    bool  // instances are replaced between steps

	plan    *core.Plan
	disk    core.Disk
	workers []*core.Worker // nil after a stop
}

func newTestInstances(t TB, o TestOptions) *testInstances {
	t.Helper()
	if o.Partitions < 0 {
		t.Fatal("TestOptions.Partitions must not be negative")
	}
	in := &testInstances{
		t: t, cluster: memory.NewCluster(), partitions: int32(cmp.Or(o.Partitions, 1)), now: o.WallClock,
	}
	if in.now.IsZero() {
		in.now = time.Now()
	}
	if o.Seed != 0 {
		in.partitions, in.random = int32(cmp.Or(o.Partitions, 4)), rand.New(rand.NewPCG(o.Seed, 0))
		in.cluster.FetchSize = in.newFetchSizes()
	}
	return in
}

// newFetchSizes gives each partition a speed of its own.
func (in *testInstances) newFetchSizes() func(core.Partition, int) int {
	speeds := map[core.Partition]int{}
	return func(p core.Partition, unread int) int {
		if speeds[p] == 0 {
			speeds[p] = 2 << in.random.IntN(10)
		}
		return min(unread, in.random.IntN(speeds[p]+unread/16))
	}
}

func (in *testInstances) place(topic string, p Partitioner, key []byte) core.Partition {
	if key != nil {
		return core.Partition{Topic: topic, Index: p.Partition(key, in.partitions)}
	}
	in.keyless++
	return core.Partition{Topic: topic, Index: (in.keyless - 1) % in.partitions}
}

func (in *testInstances) start(plan *core.Plan, disk core.Disk) error {
	for topic := range plan.Partitions {
		plan.Limits[topic] = core.Limits{BatchBytes: maxBatchBytes}
	}
	in.plan, in.disk, in.workers = plan, disk, nil
	members, cacheBytes := 1, defaultCacheBytes
	if in.random != nil {
		members, cacheBytes = 1+in.random.IntN(3), 4<<(10+in.random.IntN(12))
	}
	for _, assignment := range core.Assign(plan, make([]core.Member, members), 0) {
		w, err := core.NewWorker(core.Config{
			Plan: plan, Client: in.cluster.NewClient(), Disk: disk, Context: in.t.Context(),
			Host: memory.Host(func() time.Time { return in.now }), ExactlyOnce: true, CacheBytes: cacheBytes,
			Log: slog.New(slog.NewTextHandler(in.t.Output(), &slog.HandlerOptions{Level: slog.LevelWarn})),
		})
		if err == nil {
			err = w.Assign(assignment)
		}
		if err != nil {
			return err
		}
		in.workers = append(in.workers, w)
	}
	return nil
}

// process appends records, and runs the workers until nothing changes.
func (in *testInstances) process(records []core.Output) error {
	const maxRounds, quietRounds = 1_000_000, 3 // a task needs that many steps to start
	if err := in.write(records); err != nil {
		return err
	}
	quiet := 0
	for range maxRounds {
		before := in.cluster.Events
		if err := in.round(0); err != nil {
			return err
		}
		quiet++
		if in.cluster.Events > before {
			quiet = 0
		}
		if quiet == quietRounds {
			return nil
		}
	}
	return fmt.Errorf("the application is busy after %d steps: it may read its own output for ever", maxRounds)
}

// write appends records. With some seeds the application runs meanwhile, and partitions take turns at random.
func (in *testInstances) write(records []core.Output) (err error) {
	isLive := in.random != nil && in.workers != nil && in.random.IntN(2) == 0
	for isLive && err == nil && len(records) > 1 {
		p, n := records[in.random.IntN(len(records))].To, 1+in.random.IntN(1+len(records)/8)
		records = slices.DeleteFunc(records, func(o core.Output) bool {
			if o.To != p || n == 0 {
				return false
			}
			in.cluster.Append(p, o.Record)
			n--
			return true
		})
		err = in.round(time.Hour)
	}
	for _, o := range records {
		in.cluster.Append(o.To, o.Record)
	}
	return err
}

// round lets each worker take one or more steps. The clock stands still, so partitions are idle at once
// with a timeout of 0, and otherwise never.
func (in *testInstances) round(idleTimeout time.Duration) error {
	if in.workers == nil {
		return ErrNotRunning
	}
	if in.crashes && in.random.IntN(30) == 0 {
		in.cluster.Events++
		if err := in.start(in.plan, in.disk); err != nil {
			return err
		}
	}
	order := slices.Clone(in.workers)
	if in.random != nil {
		order = append(order, slices.Repeat(order[:1], in.random.IntN(4))...)
		in.random.Shuffle(len(order), func(i, j int) { order[i], order[j] = order[j], order[i] })
	}
	for _, w := range order {
		w.IdleTimeout = idleTimeout
		if err := w.Step(); err != nil {
			return err
		}
	}
	return nil
}

// status returns the tasks of all workers as those of one.
func (in *testInstances) status() *core.Status {
	all := in.workers[0].Status()
	for _, w := range in.workers[1:] {
		for id, task := range w.Status().Tasks {
			if task.Phase == Running {
				all.Tasks[id] = task
			}
		}
	}
	return all
}
