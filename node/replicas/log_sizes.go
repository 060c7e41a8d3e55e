package replicas

import "github.com/twmb/franz-go/pkg/kmsg"

// LogSizesRequest requests the sizes of a shard's logs that a DescribeLogDirs request names.
type LogSizesRequest struct{ Req *kmsg.DescribeLogDirsRequest }

// PartitionSize is the size of the log of one partition, in bytes.
type PartitionSize struct {
	Dir   string
	Topic string
	Index int32
	Size  int64

	IsFuture bool  // it is the copy of a replica that is being moved to Dir
	Lag      int64 // records that the copy lacks
}

// Serve returns the sizes. Closed logs are not opened for it.
func (q LogSizesRequest) Serve(s *Set, _ int, reply func([]PartitionSize)) {
	wanted := wantedPartitions(q.Req)
	var all []PartitionSize
	left := 1
	finish := func() {
		left--
		if left == 0 {
			reply(all)
		}
	}
	for _, r := range s.All() {
		if !wanted(PartitionSize{Topic: r.topic.name, Index: r.key.Index}) {
			continue
		}
		if r.isClosed() {
			all = appendSizes(all, r)
			continue
		}
		left++
		s.loader.withReplica(r.key, func(*Replica, error) {
			all = appendSizes(all, r)
			finish()
		})
	}
	finish()
}

// wantedPartitions returns a function that reports whether a request names a partition. Without
// topics it names all.
func wantedPartitions(req *kmsg.DescribeLogDirsRequest) func(PartitionSize) bool {
	type key struct {
		topic string
		index int32
	}
	requested := map[key]bool{}
	for i := range req.Topics {
		for _, p := range req.Topics[i].Partitions {
			requested[key{req.Topics[i].Topic, p}] = true
		}
	}
	return func(e PartitionSize) bool { return req.Topics == nil || requested[key{e.Topic, e.Index}] }
}

// appendSizes appends the size of a replica, and that of its copy if it is being moved.
func appendSizes(all []PartitionSize, r *Replica) []PartitionSize {
	current := PartitionSize{Dir: r.files.dir.Path, Topic: r.topic.name, Index: r.key.Index}
	future, m := current, r.moving.wanted
	if l := r.partition.Log(); l != nil {
		current.Size, future.Lag = l.Size(), l.End()-l.Start()
	}
	if m == nil || m.To == r.files.dir {
		return append(all, current)
	}
	future.Dir, future.IsFuture = m.To.Path, true
	if m.copy != nil {
		future.Size, future.Lag = m.copy.Progress()
	}
	return append(all, current, future)
}
