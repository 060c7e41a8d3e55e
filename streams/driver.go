package streams

import (
	"context"
	"io"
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

// TestOptions configure a Driver.
type TestOptions struct {
	// Partitions is the number of partitions of each topic. Default: 1, and 4 with a Seed.
	Partitions int
	// Seed, unless it is 0, spreads the tasks over up to three instances, and decides how much each
	// fetch returns and which instance runs next.
	Seed uint64
	// WallClock is the time at the start. Only Advance changes it. Default: the present.
	WallClock time.Time
}

// Driver runs an application in a test, without a broker, a disk or a goroutine. When a method returns,
// all partitions are idle, and all records that can be processed are committed. So send records in the
// order of their times, or in Backlog. If the application stops, the test fails.
//
// Queries are those of the embedded App, and see all partitions.
type Driver struct {
	*App
	t         TB
	instances *testInstances
	schemas   map[string]core.Schema
	versions  core.Versions
	read      map[string]int // by topic: the records that Read has returned
	unsent    []core.Output  // see Backlog
	inBacklog bool
	caught    *error // see Try
}

// Test starts an application in a Driver.
func Test(t TB, app *App, options ...TestOptions) *Driver {
	t.Helper()
	var o TestOptions
	for _, o = range options {
	}
	d := &Driver{
		App: app, t: t, instances: newTestInstances(t, o), schemas: map[string]core.Schema{}, read: map[string]int{},
	}
	t.Cleanup(func() { d.current.detach() })
	d.check(d.start())
	return d
}

// Backlog calls send, and processes the records that it has sent only afterwards. No partition is idle
// before its last record, so only those of each partition need be in the order of their times.
func (d *Driver) Backlog(send func()) {
	d.t.Helper()
	outer := d.inBacklog
	d.inBacklog = true
	send()
	d.inBacklog = outer
	d.check(d.processAll())
}

// Advance moves the wall clock, for its timers and for App.FollowWallClock.
func (d *Driver) Advance(by time.Duration) {
	d.t.Helper()
	d.instances.now = d.instances.now.Add(by)
	d.check(d.processAll())
}

// Send appends a record with an event time to an input topic.
func (d *Driver) Send[K, V any](topic Topic[K, V], key K, value V, at time.Time) {
	d.t.Helper()
	d.SendRecords(topic, Record[K, V]{Key: key, Value: value, Time: at})
}

// SendRecords appends records, which may have headers and nulls. The partitioner of the topic
// places them, and those without a key take turns. To send bytes that cannot be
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
		d.unsent = append(d.unsent,
			core.Output{To: d.instances.place(topic.name, topic.partitioner, encoded.Key), Record: encoded})
	}
	d.check(d.processAll())
}

// Read returns the records of an output topic since the last Read, in the order in which they were
// written. Among tasks that order depends on the seed.
func (d *Driver) Read[K, V any](topic Topic[K, V]) (records []Record[K, V]) {
	d.t.Helper()
	if !slices.ContainsFunc(d.topology().Sinks, func(s *core.Sink) bool { return s.Topic == topic.name }) {
		d.t.Fatal("the application does not write topic " + topic.name)
	}
	for _, r := range d.instances.cluster.Topics[topic.name][d.read[topic.name]:] {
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

// Restart replaces the instances by others with empty disks, which restore from the changelogs.
func (d *Driver) Restart() {
	d.t.Helper()
	d.Upgrade(d.App)
}

// Upgrade is Restart with a new version of the application. It fails if that is incompatible, as
// Run does.
func (d *Driver) Upgrade(app *App) {
	d.t.Helper()
	d.current.detach()
	if app.topology().Name != d.topology().Name {
		clear(d.instances.cluster.Commits)
		d.versions = nil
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
		sum = Counts{
			Processed: sum.Processed + t.Processed, Late: sum.Late + t.Late, Null: sum.Null + t.Null,
			Bad: sum.Bad + t.Bad, Outliers: sum.Outliers + t.Outliers, NewerRows: sum.NewerRows + t.NewerRows,
		}
	}
	return sum
}

func (d *Driver) check(err error) {
	d.t.Helper()
	if err == nil {
		return
	}
	d.instances.workers = nil
	if d.caught == nil {
		d.t.Fatal(err)
	} else if *d.caught == nil {
		*d.caught = err
	}
}

func (d *Driver) start() error {
	plan, err := core.NewPlan(d.topology(), func(string) int32 { return d.instances.partitions })
	if err == nil {
		err = plan.CheckSchemas(d.schemas)
	}
	if err == nil {
		plan.Earlier = d.versions
		_, err = plan.CheckUpgrade(d.instances.cluster.Commits)
	}
	if err != nil {
		return err
	}
	maps.Copy(d.schemas, plan.Schemas())
	d.versions = d.versions.With(plan.Version)
	plan.Earlier = d.versions
	disk := memory.Disk{}
	if !d.current.attach(disk) {
		return errRunning
	}
	if err := d.instances.start(plan, disk); err != nil {
		return err
	}
	return d.processAll()
}

func (d *Driver) processAll() error {
	if d.inBacklog {
		return nil
	}
	unsent := d.unsent
	d.unsent = nil
	err := d.instances.process(unsent)
	if err == nil {
		d.current.status.Store(d.instances.status())
	}
	return err
}
