package scenario_test

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/conformance"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/recovery"
	"odradek/node/tier/bucket"
	"odradek/sim/production"
	"odradek/sim/world"
)

// singleSettings returns the configuration of a node that is a cluster of its own.
func singleSettings(node int) []config.Setting {
	clients, controllers := world.Addr(node, world.Plaintext), world.Addr(node, world.Controller)
	return append([]config.Setting{
		{Key: "node.id", Value: fmt.Sprint(node + 1)},
		{Key: "controller.listener.names", Value: world.Controller},
		{Key: "log.dirs", Value: "/data"},
		{Key: "odradek.reserve.bytes", Value: "0"},
		{Key: "odradek.journal.bytes", Value: "0"},
		{Key: "listeners", Value: "PLAINTEXT://" + clients + ",CONTROLLER://" + controllers},
		{Key: "controller.quorum.voters", Value: fmt.Sprintf("%d@%s", node+1, controllers)},
	}, storeSettings...)
}

// startSingle adds such a node, and returns why it does not start.
func startSingle(w *world.World, more ...config.Setting) (err error) {
	n := w.AddNode(
		func(b world.Boot) []env.Machine { return production.With(singleSettings(b.Node), more, b) },
		"/data",
	)
	n.OnStopped = func(reason error) { err = reason }
	if !w.RunUntil(time.Minute, func() bool { return n.Up() || n.Down() }) {
		return errors.New("it neither starts nor stops")
	}
	return err
}

// lastNode returns a client of the cluster that was added last.
func (c *rackCluster) lastNode() *rackCluster { return c.clientOf(c.w.Nodes()[len(c.w.Nodes())-1]) }

// clientOf returns a client that sends all requests to one node.
func (c *rackCluster) clientOf(n *world.Node) *rackCluster {
	conn, err := world.OracleTransport{World: c.w, Node: n}.Dial()
	if err != nil {
		c.t.Fatal(err)
	}
	return &rackCluster{t: c.t, w: c.w, topic: c.topic, conns: []conformance.Conn{conn}}
}

// tryRestore adds a node that is restored from the store. confirm is called between the plan and its execution.
func (c *rackCluster) tryRestore(isTrial bool, confirm func()) error {
	return c.tryRestoreAsOf(math.MaxInt64, recovery.Request{IsTrial: isTrial}, confirm)
}

// tryRestoreAsOf is tryRestore for the checkpoint of a time, in ms, with the flags of a request.
func (c *rackCluster) tryRestoreAsOf(asOf int64, req recovery.Request, confirm func()) (err error) {
	node := len(c.w.Nodes())
	settings, _, err := config.Load(singleSettings(node), nil)
	if err != nil {
		return err
	}
	var plan *recovery.Plan
	req.Config, req.Restore, req.Brokers = settings, true, []int32{settings.NodeID}
	req.Own = &recovery.Survey{NodeID: settings.NodeID}
	steps := []func(*env.Task) error{
		func(t *env.Task) (err error) {
			req.Store, err = recovery.ReadStoreAsOf(t, settings, asOf)
			if err == nil {
				err = req.Store.Verify(t, settings)
			}
			if err == nil {
				plan, err = recovery.Decide(req)
			}
			return err
		},
		func(t *env.Task) error {
			_, err := recovery.Apply(t, settings, plan, c.w.Rand)
			return err
		},
	}
	n := c.w.AddNode(func(b world.Boot) []env.Machine {
		if b.Incarnation < len(steps) {
			return []env.Machine{recovery.NewJob(steps[b.Incarnation])}
		}
		return production.With(singleSettings(node), c.restoredSettings, b)
	}, "/data")
	n.OnStopped = func(reason error) { err = reason }
	for _, then := range []func(){confirm, func() {}} {
		c.w.RunUntil(time.Minute, n.Down)
		if err != nil {
			return err
		}
		then()
		n.Start()
	}
	c.runFor(uploadTime)
	return err
}

func (c *rackCluster) restore(isTrial bool) *rackCluster {
	c.t.Helper()
	if err := c.tryRestore(isTrial, func() {}); err != nil {
		c.t.Fatal(err)
	}
	return c.lastNode()
}

func TestAReplacedClusterThatKeepsRunningDeletesNothing(t *testing.T) {
	old := newTieredCluster(t, allReplicas, "local.retention.ms=1")
	values := old.upload(3)
	restored := old.restore(false)
	old.upload(2)
	old.expectTiers(0, 3, 2, 3)
	old.deleteBefore(4)
	old.runFor(uploadTime)
	old.deleteTopic()
	values = append(values, restored.upload(2)...)
	restored.expectValues(values)
	restored.restore(false).expectValues(values)
}

func TestARestoreFailsIfTheOldClusterHasMovedOnSinceThePlan(t *testing.T) {
	c := newTieredCluster(t, allReplicas, "local.retention.ms=1")
	c.upload(1)
	if err := c.tryRestore(false, func() { c.upload(1) }); err == nil {
		t.Error("the restored cluster has a root page that is deleted")
	}
	c.upload(1)
	c.expectTiers(0, 3, 2, -1)
}

func TestATrialRunsBesideTheOldCluster(t *testing.T) {
	delay := config.Setting{Key: "odradek.remote.delete.delay.ms", Value: "30000"}
	c := newRackCluster(t, append(storeSettings, delay)...)
	c.create()
	c.configure("remote.storage.enable=true", "local.retention.ms=1")
	values := c.upload(2)
	trial := c.restore(true)
	values = append(values, trial.upload(1)...)
	c.deleteBefore(2)
	c.upload(2)
	c.expectTiers(2, 4, 3, -1)
	trial.expectValues(values)
	trial.expectTiers(0, 2, 1, 2)

	c.stopAll()
	c.w.Store.Set(bucket.HeadKey, nil)
	c.runFor(uploadTime)
	trial.expectTiers(0, 2, 1, 2)
	n := c.w.Nodes()[3]
	n.Hold()
	c.stop(n)
	var refusal error
	n.RunTool(recovery.NewJob(func(t *env.Task) error {
		settings, _, _ := config.Load(singleSettings(3), nil)
		req := recovery.Request{Config: settings, Restore: true, Force: true}
		req.Own, _ = recovery.Read(t, settings)
		req.Store, _ = recovery.ReadStore(t, settings)
		_, refusal = recovery.Decide(req)
		return nil
	}))
	c.runFor(time.Second)
	if !strings.Contains(fmt.Sprint(refusal), "belongs to a trial") {
		t.Errorf("a restore on the node of the trial: %v", refusal)
	}
	c.restore(false).expectTiers(2, 4, 3, -1)
}

func TestAnIdleClusterReplacesTheDeletedObjectsOfItsBackup(t *testing.T) {
	c := newRackCluster(t, storeSettings...)
	c.create()
	c.configure("cleanup.policy=compact")
	c.produceKey("key", []byte("value"))
	c.runFor(uploadTime)
	c.deleteObjects(c.objects("segments")[0])
	c.stopAll() // instead of an hour
	c.restart(c.w.Nodes()...)
	c.deleteObjects("metadata/")
	c.runFor(time.Second)
	c.restore(false).expectValues([]string{"value"})
}

func (c *rackCluster) idempotentBatch(value string) []byte {
	b := record.NewBuilder(nil)
	b.ProducerID, b.ProducerEpoch, b.BaseSequence = 7, 0, 0
	b.Append(record.Record{Timestamp: c.w.WallClock(), Value: []byte(value)})
	batch, _ := b.Build()
	return batch
}

func TestARestoreLowersGroupOffsetsAndKnowsTheProducers(t *testing.T) {
	c := newTieredCluster(t, allReplicas)
	batch := c.idempotentBatch("once")
	c.produceBatch(batch)
	c.commitOffset("behind", 1, 1)
	c.commitOffset("ahead", 1, 9)
	values := append([]string{"once"}, c.upload(1)...)

	restored := c.restore(false)
	restored.produceBatch(batch)
	restored.expectValues(append(values, restored.upload(10)...))
	for _, x := range []*rackCluster{restored, restored.restore(false)} {
		for group, want := range map[string]int64{"behind": 1, "ahead": 2} {
			resp := x.request(0, &kmsg.OffsetFetchRequest{Version: 5, Group: group}).(*kmsg.OffsetFetchResponse)
			if len(resp.Topics) == 0 || resp.Topics[0].Partitions[0].Offset != want {
				t.Errorf("group %s should be at %d: %+v", group, want, resp)
			}
		}
	}
}

// beginTransaction writes a record with a key in a new transaction, and returns the function that ends it.
func (c *rackCluster) beginTransaction(id string) (end func(commit bool)) {
	c.request(0, &kmsg.FindCoordinatorRequest{Version: 1, CoordinatorKey: id, CoordinatorType: 1})
	init := &kmsg.InitProducerIDRequest{Version: 2, TransactionalID: &id, TransactionTimeoutMillis: 60_000}
	coordinator := c.requestCoordinator(init)
	p := c.request(coordinator, init).(*kmsg.InitProducerIDResponse)
	b := record.NewBuilder(nil)
	b.ProducerID, b.ProducerEpoch, b.BaseSequence, b.Transactional = p.ProducerID, p.ProducerEpoch, 0, true
	b.Append(record.Record{Timestamp: c.w.WallClock(), Key: []byte(id), Value: []byte(id)})
	batch, _ := b.Build()
	req := produceRequest(batch)
	req.Version, req.TransactionID = 12, &id
	if got := c.request(c.leader, req).(*kmsg.ProduceResponse).Topics[0].Partitions[0]; got.ErrorCode != 0 {
		c.t.Fatalf("%s: %+v", id, got)
	}
	return func(commit bool) {
		c.requestCoordinator(&kmsg.EndTxnRequest{
			Version: 5, TransactionalID: id, ProducerID: p.ProducerID, ProducerEpoch: p.ProducerEpoch, Commit: commit,
		})
	}
}

func TestARestoreKnowsTheOutcomeOfTransactionsWithLostMarkers(t *testing.T) {
	for _, setting := range []string{"remote.storage.enable=true", "cleanup.policy=compact"} {
		c := newRackCluster(t, storeSettings...)
		c.create()
		c.configure(setting)
		first, second := c.beginTransaction("committed"), c.beginTransaction("aborted")
		c.beginTransaction("undecided")
		first(true)
		second(false)
		c.runFor(uploadTime)

		restored := c.restore(false)
		var aborted []int64
		for offset := range int64(2) {
			req := restored.fetchRequest(0, 13, offset, -1, 0)
			req.IsolationLevel = 1
			p := restored.request(0, req).(*kmsg.FetchResponse).Topics[0].Partitions[0]
			for _, a := range p.AbortedTransactions {
				aborted = append(aborted, a.FirstOffset)
			}
			if p.ErrorCode != 0 || p.LastStableOffset != p.HighWatermark {
				t.Errorf("%s: %+v", setting, p)
			}
		}
		values := restored.readValues()
		if !slices.Equal(slices.Compact(aborted), []int64{1}) || slices.Contains(values, "undecided") {
			t.Errorf("%s: of %q, those at %v are aborted", setting, values, aborted)
		}
	}
}

func (c *rackCluster) produceKey(key string, value []byte) {
	c.t.Helper()
	b := record.NewBuilder(nil)
	b.Append(record.Record{Timestamp: c.w.WallClock(), Key: []byte(key), Value: value})
	batch, _ := b.Build()
	if code := c.produceBatch(batch); code != 0 {
		c.t.Fatal(code)
	}
}

func TestABackupDoesNotBringBackAKeyAfterAMissedTombstone(t *testing.T) {
	c := newRackCluster(t, append(storeSettings, config.Setting{Key: "log.cleaner.backoff.ms", Value: "100"})...)
	c.create([]int32{1})
	c.configure("cleanup.policy=compact", "internal.segment.bytes=1024", "delete.retention.ms=1",
		"min.cleanable.dirty.ratio=0")
	c.produceKey("key", []byte("deleted"))
	c.runFor(uploadTime)
	c.w.Store.Outage = world.ErrStoreUnavailable
	c.produceKey("key", nil)
	for i := range 5 {
		c.produceKey(fmt.Sprint(i), make([]byte, 600))
		c.runFor(time.Second)
	}
	c.w.Store.Outage = nil
	c.runFor(uploadTime)
	values := c.readValues()
	if len(values) != 5 || c.remoteLog().End() != 7 {
		t.Fatalf("%d records are left, and the backup ends at %d", len(values), c.remoteLog().End())
	}
	n := c.w.Nodes()[0]
	c.stop(n)
	n.Disk().RemoveAll("/data/t-0")
	c.restart(n)
	c.expectValues(values)
}

func TestARestoredLogWaitsForItsProducersWhileTheStoreFails(t *testing.T) {
	c := newTieredCluster(t, allReplicas)
	batch := c.idempotentBatch("once")
	c.produceBatch(batch)
	c.runFor(uploadTime)
	c.stopAll()
	store := c.w.Store
	fail := func() { store.Outage, store.OutagePrefix = world.ErrStoreUnavailable, "topics/" }
	if err := c.tryRestore(false, fail); err != nil {
		t.Fatal(err)
	}
	store.Outage = nil
	restored := c.lastNode()
	restored.runFor(uploadTime)
	restored.produceBatch(batch)
	restored.expectValues(append([]string{"once"}, restored.upload(1)...))
}

func TestARestoreReturnsTheBackupOfATopicThatIsNoLongerCompacted(t *testing.T) {
	c := newRackCluster(t, storeSettings...)
	c.create([]int32{3})
	c.configure("cleanup.policy=compact")
	c.produceKey("key", []byte("value"))
	c.runFor(uploadTime)
	c.w.Nodes()[2].Kill() // it would drop the backup
	c.runFor(20 * time.Second)
	c.configure("cleanup.policy=delete")
	c.runFor(uploadTime)
	c.restore(false).expectValues([]string{"value"})
}
