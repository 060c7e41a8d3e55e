package replicas

import (
	"slices"
	"testing"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/partition"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/manifest"
)

// appendOrder is a Set whose replicas refuse each valid batch at once. It notes in which order that happens.
type appendOrder struct {
	*Set
	finished []string
}

func newAppendOrder(partitions int32) *appendOrder {
	s := New(&machine.Machine{Out: env.NewOutbox(1)}, &config.Broker{}, noOwner{}, meta.NewImage(), nil, nil)
	for i := range partitions {
		r := &Replica{s: s, key: meta.PartitionKey{Index: i}, topic: &topic{name: "t"}, partition: partition.New(1)}
		r.files.dir, r.topic.config.MaxMessageBytes = &logdir.Dir{}, 1<<20
		r.log = storage.NewIdleLog(manifest.IdleLog{}, &r.topic.log)
		r.remote = &meta.RemoteLog{}
		r.partition.AttachClosed(r.log)
		r.transition(eventOpened)
		s.replicas.add(r)
	}
	return &appendOrder{Set: s}
}

func (s *appendOrder) produce(name string, index int32, b record.Batch) {
	q := AppendRequest{Parts: []AppendPart{{meta.PartitionKey{Index: index}, b}}}
	q.Serve(s.Set, 0, func([]AppendResult) { s.finished = append(s.finished, name) })
}

// run continues the tasks until all have ended, and returns the number of drains.
func (s *appendOrder) run() (drains int) {
	for ; s.Tasks.Len() > 0; drains++ {
		s.Drained()
		for _, e := range slices.Clone(s.Out.Take()) {
			if d, ok := e.(*env.Disk); ok {
				d.OnDone.Completed(s.Now, &env.DiskDone{}, s.Out)
				s.Tasks.Poll(s.Now, s.Out)
			}
		}
	}
	return drains
}

// batchOfZeros returns a compressed batch with one value of this size, in bytes.
func batchOfZeros(t *testing.T, size int) record.Batch {
	builder := record.NewBuilder(record.NewCompressor())
	builder.Codec = record.Zstd
	builder.Append(record.Record{Value: make([]byte, size)})
	b, err := builder.Build()
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestLongValidationDelaysOnlyItsOwnPartition(t *testing.T) {
	s := newAppendOrder(2)
	s.produce("long", 0, batchOfZeros(t, 16<<20))
	s.produce("behind it", 0, batchOfZeros(t, 1))
	s.produce("other", 1, batchOfZeros(t, 1))
	if drains := s.run(); drains < 16 {
		t.Errorf("16 MiB were decompressed in %d drains", drains)
	}
	if want := []string{"other", "long", "behind it"}; !slices.Equal(s.finished, want) {
		t.Errorf("order %q, want %q", s.finished, want)
	}
}

func TestManyShortValidationsDoNotMakeALongStep(t *testing.T) {
	const partitions = 40
	s, b := newAppendOrder(partitions), batchOfZeros(t, 1<<20)
	for i := range int32(partitions) {
		s.produce("", i, b)
	}
	if len(s.finished) > 17 {
		t.Errorf("%d MiB were decompressed at once", len(s.finished))
	}
	s.run()
	if len(s.finished) != partitions {
		t.Errorf("%d of %d requests are answered", len(s.finished), partitions)
	}
}

func TestValidationEndsWhenItsRequestTimesOut(t *testing.T) {
	s := newAppendOrder(1)
	s.produce("long", 0, batchOfZeros(t, 16<<20))
	timeout, _ := s.Timers.Pop(minProduceTimeout)
	timeout.Fired()
	if drains := s.run(); drains > 2 || len(s.finished) != 1 {
		t.Errorf("%d drains, %d responses", drains, len(s.finished))
	}
}
