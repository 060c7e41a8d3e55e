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
		e := PartitionSize{Dir: r.files.dir.Path, Topic: r.topic.name, Index: r.key.Index}
		if !wanted(e) {
			continue
		}
		if r.isClosed() {
			e.Size = r.partition.Log().Size()
			all = append(all, e)
			continue
		}
		left++
		s.loader.withReplica(r.key, func(*Replica, error) {
			if r.log != nil {
				e.Size = r.log.Size()
			}
			all = append(all, e)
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
