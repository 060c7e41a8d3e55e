package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"syscall"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/internal/fusedisk"
)

func firstStart(r *recorder) {
	r.begin()
	r.start()
	p := r.create("t")
	r.produce(p, small)
	r.expectBeforeStart("topic id", hasTopicID(nodeDir(1)+"/a/t-0"))
	r.produce(p, large, small)
	r.stop(1)
}

// journal writes more than the journal holds, and has it replayed.
func journal(r *recorder) {
	r.start()
	a, b := r.create("a"), r.create("b")
	r.begin()
	for range 12 {
		r.produce(a, 3500)
		r.produce(b, 3500)
	}
	r.kill(1)
	r.start()
	r.produce(a, small)
	r.awaitIdle()
}

func roll(r *recorder) {
	r.start()
	p := r.create("t", threePerSegment)
	r.begin()
	r.produce(p, large, large, large, large, small, large, small, small)
	r.stop(1)
	r.start()
	r.produce(p, small, large)
	r.stop(1)
}

// killBeforeSyncs lets processes find what an earlier one has written and not synced.
func killBeforeSyncs(r *recorder) {
	r.start()
	p, fresh := r.create("t", threePerSegment), r.create("fresh")
	r.produce(p, small, small, small)
	r.begin()
	killDuringProduce := func(p *partition, size int, fault fusedisk.Fault) {
		r.withClient(func(client *kgo.Client) {
			r.killAt(fault, func() {
				record := p.newRecord(size)
				p.records = append(p.records, sentRecord{Record: record, offset: -1})
				r.promise(p)
				client.Produce(r.ctx, new(*record), nil)
			})
		})
		r.start()
		r.promiseReadRecords(p)
	}
	killDuringProduce(p, large, fusedisk.Fault{Kinds: fusedisk.SyncDir, Path: "t-0"})
	killDuringProduce(p, large, fusedisk.Fault{Kinds: fusedisk.Sync, Path: "t-0/00000000000000000003.log"})
	killDuringProduce(fresh, large, fusedisk.Fault{Kinds: fusedisk.SyncDir, Path: "node1/a"})
	r.produce(fresh, large)
	r.deleteRecords(p, 1)
	r.awaitIdle()
	p.maxStart = 2
	r.promise(p)
	r.withClient(func(client *kgo.Client) {
		r.killAt(fusedisk.Fault{Kinds: fusedisk.Sync, Path: "t-0/recovery-point"}, func() {
			go kadm.NewClient(client).DeleteRecords(r.ctx, offsetOf(p, 2)) // it fails when the client is closed
		})
	})
	r.start()
	r.promiseReadRecords(p)
	r.awaitIdle()
}

// promiseReadRecords reads a partition. What a consumer has seen counts as acknowledged.
func (r *recorder) promiseReadRecords(p *partition) {
	r.retry("read "+p.topic, func(ctx context.Context) error {
		leader, id, err := r.leaderOf(ctx, p.topic)
		if err != nil {
			return err
		}
		start, found, err := read(ctx, leader, p.topic, id)
		for _, got := range found {
			i := slices.IndexFunc(p.records, func(s sentRecord) bool { return slices.Equal(s.Value, got.Value) })
			if i >= 0 {
				p.records[i].offset, p.records[i].outcome = got.Offset, committed
			}
		}
		p.minStart = max(p.minStart, start)
		return err
	})
	r.promise(p)
}

func retention(r *recorder) {
	r.start()
	p := r.create("t", threePerSegment)
	r.produce(p, small, small, small, small, large, small, small, small, small, small)
	r.begin()
	r.deleteRecords(p, 1)
	r.deleteRecords(p, 4)
	r.await(`remove .*t-0/0+\.log`)
	p.maxStart = math.MaxInt64
	r.promise(p)
	r.configure(p, "retention.ms", "1000")
	r.await(`remove .*t-0/0+9\.log`)
	r.promiseReadRecords(p)
	r.configure(p, "retention.ms", "-1")
	r.produce(p, small)
	r.awaitIdle()
}

// rebuiltIndexes is what a node logs after a power cut between the removal and the renaming of a segment's indexes.
const rebuiltIndexes = `index files of segment \d+ are missing or damaged \(open .*no such file`

func compaction(r *recorder) {
	r.allowAlarms(rebuiltIndexes)
	r.start()
	p := r.create("t", fewPerSegment, "min.cleanable.dirty.ratio=0.01")
	r.produce(p, small, small, small, small, large)
	r.withClient(func(client *kgo.Client) { r.transact(client, kgo.TryAbort, p) }, kgo.TransactionalID("writer"))
	r.produce(p, small, small, small, small)
	r.begin()
	p.isCompacted = true
	r.promise(p)
	r.configure(p, "cleanup.policy", "compact")
	r.await(`rename .*cleaner-checkpoint`)
	r.awaitIdle()
	r.configure(p, "cleanup.policy", "delete")
	r.produce(p, small, small, small, small, small)
	r.killAt(
		fusedisk.Fault{Kinds: fusedisk.Rename, Path: ".swap"},
		func() { r.configure(p, "cleanup.policy", "compact") },
	)
	r.start()
	r.produce(p, small)
	r.awaitIdle()
}

// summaries compacts a log that has enough segments for a file with their summaries.
func summaries(r *recorder) {
	r.allowAlarms(rebuiltIndexes)
	r.start()
	p := r.create("t", "segment.ms=1", "min.cleanable.dirty.ratio=0.01")
	r.produce(p, slices.Repeat([]int{small}, 20)...)
	r.stop(1)
	r.start()
	r.await(`rename .*t-0/segment-summaries`)
	r.awaitIdle()
	r.begin()
	p.isCompacted = true
	r.promise(p)
	r.configure(p, "cleanup.policy", "compact")
	r.await(`rename .*cleaner-checkpoint`)
	r.awaitIdle()
}

// deleteTopic creates a topic again, which must not get the old records.
func deleteTopic(r *recorder) {
	r.start()
	p, delayed := r.create("t"), r.create("delayed", "file.delete.delay.ms=100")
	r.produce(p, small, large, small)
	r.produce(delayed, small)
	r.begin()
	r.deleteTopic(delayed)
	r.await(`remove .*-delete$`)
	r.deleteTopic(p)
	r.await(`remove .*-delete$`)
	r.expect("topic t", nil)
	p = r.create("t")
	r.produce(p, 2*small, 2*large)
	r.awaitIdle()
}

// move moves replicas between directories. Retention removes a segment that has already been copied.
func move(r *recorder) {
	r.start()
	p, empty := r.create("t", threePerSegment), r.create("empty")
	r.moveTo(p, "a")
	r.produce(p, small, large, small, small, small, large, small)
	r.begin()
	r.hangAt(fusedisk.Fault{Kinds: fusedisk.Write, Path: "-moving/t-0/00000000000000000006.log"},
		func() { r.do("start to move", func(ctx context.Context) error { return r.requestMove(ctx, p, "b") }) },
		func() { r.deleteRecords(p, 3) })
	for _, dir := range []string{"b", "a"} {
		r.moveTo(p, dir)
		r.produce(p, small, large)
		r.awaitIdle()
	}
	r.moveTo(empty, "a") // one of the two is a move
	r.moveTo(empty, "b")
	r.produce(empty, large)
}

func (r *recorder) requestMove(ctx context.Context, p *partition, dir string) error {
	request := kadm.AlterReplicaLogDirsReq{r.path(nodeDir(1) + "/" + dir): {p.topic: {0: {}}}}
	_, err := r.admin.AlterBrokerReplicaLogDirs(ctx, 1, request)
	return err
}

func (r *recorder) moveTo(p *partition, dir string) {
	r.retry("move to "+dir, func(ctx context.Context) error {
		moveErr := r.requestMove(ctx, p, dir)
		dirs, err := r.admin.DescribeBrokerLogDirs(ctx, 1, kadm.TopicsSet{p.topic: {0: {}}})
		if replica, found := dirs.Lookup(r.path(nodeDir(1)+"/"+dir), p.topic, 0); !found || replica.IsFuture {
			return errors.Join(errors.New("the replica has not moved"), moveErr, err)
		}
		return nil
	})
}

// fullDisk makes writes fail while the node runs, and while it starts.
func fullDisk(r *recorder) {
	r.allowAlarms("space|full|" + rebuiltIndexes)
	r.start()
	p := r.create("t", threePerSegment, "min.cleanable.dirty.ratio=0.01")
	r.produce(p, small, small, small, small, large, small, small)
	r.begin()
	fill := func(path string) *fusedisk.ActiveFault {
		return r.disk.Inject(fusedisk.Fault{Kinds: fusedisk.Write, Path: path, Err: syscall.ENOSPC})
	}
	full := fill(".cleaned.tmp")
	p.isCompacted = true
	r.promise(p)
	r.configure(p, "cleanup.policy", "compact")
	r.await(`remove .*\.cleaned\.tmp`)
	r.configure(p, "cleanup.policy", "delete")
	r.kill(1)
	full.Remove()
	r.edit(nodeDir(1)+"/a/__cluster_metadata-0/odradek-quorum-state", flipBit)
	full = fill(".tmp")
	r.do("start on a full disk", func(context.Context) error { return r.nodes[0].Start() })
	r.await(`remove .*\.tmp`)
	r.awaitIdle()
	r.failOnce("odradek-reserve")
	full.Remove()
	r.do("wait for the start", r.nodes[0].AwaitReady)
	r.produce(p, small, large)
	r.awaitIdle()
}

// fewDescriptors has more logs than the node can keep open.
func fewDescriptors(r *recorder) {
	r.nodes[0].Wrapper = []string{"sh", "-c", `ulimit -n 128 && exec "$0" "$@"`}
	r.start()
	first := r.create("first")
	r.do("create a large topic", func(ctx context.Context) error {
		_, err := r.admin.CreateTopic(ctx, 80, 1, nil, "others")
		return err
	})
	fill := func() {
		var records []*kgo.Record
		for i := range int32(80) {
			records = append(records, &kgo.Record{Topic: "others", Partition: i, Value: fmt.Append(nil, i)})
		}
		r.do("produce", func(ctx context.Context) error { return r.client.ProduceSync(ctx, records...).FirstErr() })
	}
	fill()
	r.produce(first, small)
	r.awaitIdle()
	r.begin()
	r.produce(first, small)
	fill()
}
