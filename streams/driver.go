package streams

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"slices"
	"time"

	"odradek/streams/internal/core"
	"odradek/streams/internal/memory"
)

// TB is the part of testing.TB that Test uses.
type TB interface {
	Helper()
	Fatal(args ...any)
	Cleanup(func())
	Context() context.Context
	Output() io.Writer
}

// Driver runs an application in a test, without a broker, a disk or a goroutine. Each topic has one
// partition. When a method returns, all records are processed and committed. If the application
// stops, the test fails.
//
// Queries are those of the embedded App.
type Driver struct {
	*App
	t       TB
	cluster *memory.Cluster
	worker  *core.Worker // nil after a stop
	schemas map[string]core.Schema
	read    map[string]int // by topic: the records that Read has returned
	caught  *error         // see Try
}

// Test starts an application in a Driver.
func Test(t TB, app *App) *Driver {
	t.Helper()
	d := &Driver{App: app, t: t, cluster: memory.NewCluster(), schemas: map[string]core.Schema{}, read: map[string]int{}}
	t.Cleanup(func() { d.current.detach() })
	d.check(d.start())
	return d
}

// Send appends a record with an event time to an input topic.
func (d *Driver) Send[K, V any](topic Topic[K, V], key K, value V, at time.Time) {
	d.t.Helper()
	d.SendRecords(topic, Record[K, V]{Key: key, Value: value, Time: at})
}

// SendRecords appends records, which may have headers and nulls. To send bytes that cannot be
// decoded, declare the topic again with string values.
func (d *Driver) SendRecords[K, V any](topic Topic[K, V], records ...Record[K, V]) {
	d.t.Helper()
	if !slices.ContainsFunc(d.topology().Sources, func(s *core.Source) bool { return s.Topic == topic.name }) {
		d.t.Fatal("the application does not read topic " + topic.name)
	}
	for _, r := range records {
		encoded, err := core.Record{Time: r.Time.UnixMilli(), Headers: r.Headers}, error(nil)
		if !r.NoKey {
			encoded.Key, err = topic.keys.Append([]byte{}, r.Key)
		}
		if !r.Deleted && err == nil {
			encoded.Value, err = topic.values.Append([]byte{}, r.Value)
		}
		if err != nil {
			d.t.Fatal(err)
		}
		d.cluster.Append(core.Partition{Topic: topic.name}, encoded)
	}
	d.check(d.processAll())
}

// Read returns the records of an output topic since the last Read.
func (d *Driver) Read[K, V any](topic Topic[K, V]) (records []Record[K, V]) {
	d.t.Helper()
	if !slices.ContainsFunc(d.topology().Sinks, func(s *core.Sink) bool { return s.Topic == topic.name }) {
		d.t.Fatal("the application does not write topic " + topic.name)
	}
	for _, r := range d.cluster.Logs[core.Partition{Topic: topic.name}][d.read[topic.name]:] {
		e, err := topic.decode(&r)
		if err != nil {
			d.t.Fatal(err)
		}
		records = append(records, e.record())
	}
	d.read[topic.name] += len(records)
	return records
}

// Values is Read for the values alone. It leaves out deletions.
func (d *Driver) Values[K, V any](topic Topic[K, V]) (values []V) {
	d.t.Helper()
	for _, r := range d.Read(topic) {
		if !r.Deleted {
			values = append(values, r.Value)
		}
	}
	return values
}

// Restart replaces the instance by one with an empty disk, which restores from the changelogs.
func (d *Driver) Restart() {
	d.t.Helper()
	d.Upgrade(d.App)
}

// Upgrade is Restart with a new version of the application. It fails if that is incompatible.
func (d *Driver) Upgrade(app *App) {
	d.t.Helper()
	d.current.detach()
	if app.topology().Name != d.topology().Name {
		clear(d.cluster.Offsets)
	}
	d.App = app
	d.check(d.start())
}

// Try calls do. If the application stops in it, Try returns the reason, and the test does not
// fail. Restart or Upgrade starts the application again.
func (d *Driver) Try(do func()) (err error) {
	d.caught = &err
	defer func() { d.caught = nil }()
	do()
	return err
}

// Counts returns the numbers of records since the last start. Look here if a result is missing.
func (d *Driver) Counts() (sum Counts) {
	for _, t := range d.Tasks() {
		sum = Counts{Processed: sum.Processed + t.Processed, Late: sum.Late + t.Late, Null: sum.Null + t.Null, Bad: sum.Bad + t.Bad}
	}
	return sum
}

func (d *Driver) check(err error) {
	d.t.Helper()
	if err == nil {
		return
	}
	if d.worker = nil; d.caught == nil {
		d.t.Fatal(err)
	} else if *d.caught == nil {
		*d.caught = err
	}
}

func (d *Driver) start() error {
	plan, err := core.NewPlan(d.topology(), func(string) int32 { return 1 })
	if err == nil {
		err = plan.CheckSchemas(d.schemas)
	}
	if err != nil {
		return err
	}
	maps.Copy(d.schemas, plan.Schemas())
	if !d.current.attach(memory.Disk{}) {
		return errRunning
	}
	if d.worker, err = d.newWorker(plan); err != nil {
		return err
	}
	return d.processAll()
}

func (d *Driver) newWorker(plan *core.Plan) (*core.Worker, error) {
	w, err := core.NewWorker(core.Config{
		Plan: plan, Client: d.cluster.NewClient(), Disk: d.current.disk, Context: d.t.Context(),
		Host: memory.Host(func() time.Time { return toTime(0) }), ExactlyOnce: true, CacheBytes: defaultCacheBytes,
		Log: slog.New(slog.NewTextHandler(d.t.Output(), &slog.HandlerOptions{Level: slog.LevelWarn})),
	})
	if err != nil {
		return nil, err
	}
	return w, w.Assign(core.Assign(plan, make([]core.Member, 1), 0)[0])
}

func (d *Driver) processAll() error {
	const maxSteps = 100_000
	if d.worker == nil {
		return ErrNotRunning
	}
	for range maxSteps {
		if err := d.worker.Step(); err != nil {
			return err
		}
		if d.current.status.Store(d.worker.Status()); d.isIdle() {
			return nil
		}
	}
	return fmt.Errorf("the application is busy after %d steps: it may read its own output for ever", maxSteps)
}

func (d *Driver) isIdle() bool {
	for _, s := range d.topology().Sources {
		if p := (core.Partition{Topic: s.Topic}); d.cluster.Offsets[p] < d.cluster.End(p) {
			return false
		}
	}
	return !slices.ContainsFunc(d.Tasks(), func(t TaskStatus) bool { return t.Phase != Running })
}
