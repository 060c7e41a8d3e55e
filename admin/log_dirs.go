package admin

import (
	"context"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// ReplicaInfo is the size of a replica in a log directory.
type ReplicaInfo = kmsg.DescribeLogDirsResponseDirTopicPartition

// LogDir is a log directory of a broker.
type LogDir struct {
	Path        string
	Err         error // the directory is offline
	UsableBytes int64 // -1: unknown
	TotalBytes  int64 // -1: unknown
	IsCordoned  bool
	Replicas    map[Partition]ReplicaInfo
}

// LogDirs returns the log directories of a broker with these partitions, or with all.
func LogDirs(ctx context.Context, broker kmsg.Requestor, only ...Partition) (all []LogDir, _ error) {
	req := kmsg.NewPtrDescribeLogDirsRequest()
	for topic, indexes := range ByTopic(only) {
		req.Topics = append(req.Topics, kmsg.DescribeLogDirsRequestTopic{Topic: topic, Partitions: indexes})
	}
	resp, err := send[*kmsg.DescribeLogDirsResponse](ctx, broker, req)
	if err != nil {
		return nil, err
	}
	for _, d := range resp.Dirs {
		dir := LogDir{Path: d.Dir, Err: errorOf(d.ErrorCode, nil), UsableBytes: d.UsableBytes, IsCordoned: d.IsCordoned}
		dir.TotalBytes, dir.Replicas = d.TotalBytes, map[Partition]ReplicaInfo{}
		for _, t := range d.Topics {
			for _, p := range t.Partitions {
				dir.Replicas[Partition{t.Topic, p.Partition}] = p
			}
		}
		all = append(all, dir)
	}
	return all, nil
}

// NoPartition lets LogDirs return the directories without the sizes of their replicas.
var NoPartition = Partition{Topic: "none", Index: -1}

// Storage is the log directories of a broker, or the reason why they are unknown.
type Storage struct {
	Dirs []LogDir
	Err  error
}

// FetchStorage calls LogDirs for several brokers at once. The result is by broker.
func FetchStorage(ctx context.Context, cl *kgo.Client, brokers []int32, only ...Partition) map[int32]Storage {
	found := map[int32]Storage{}
	var mu sync.Mutex
	var all sync.WaitGroup
	for _, id := range brokers {
		all.Go(func() {
			dirs, err := LogDirs(ctx, Broker(cl, id), only...)
			mu.Lock()
			defer mu.Unlock()
			found[id] = Storage{dirs, err}
		})
	}
	all.Wait()
	return found
}

// IsCordoned reports whether all directories that are online are cordoned (KIP-1066), and there is one.
func (s Storage) IsCordoned() (is bool) {
	for _, d := range s.Dirs {
		if d.Err == nil && !d.IsCordoned {
			return false
		}
		is = is || d.IsCordoned
	}
	return is
}

// UsableBytes returns the free space of the directories that take new replicas. ok is false if it is unknown.
func (s Storage) UsableBytes() (sum int64, ok bool) {
	for _, d := range s.Dirs {
		if d.Err != nil || d.IsCordoned {
			continue
		}
		if d.UsableBytes < 0 {
			return 0, false
		}
		sum += d.UsableBytes
	}
	return sum, s.Err == nil
}

// Size returns the bytes of a partition's replica; 0 if the broker has none.
func (s Storage) Size(p Partition) (bytes int64) {
	for _, d := range s.Dirs {
		bytes = max(bytes, d.Replicas[p].Size)
	}
	return bytes
}

// Locate returns the directory of a replica, and the one to which it is being moved; "" if there is none.
func (s Storage) Locate(p Partition) (current, future string) {
	for _, d := range s.Dirs {
		switch replica, exists := d.Replicas[p]; {
		case replica.IsFuture:
			future = d.Path
		case exists:
			current = d.Path
		}
	}
	return current, future
}

// MoveReplica starts to move a replica to a log directory of its broker. Its current directory cancels a move.
func MoveReplica(ctx context.Context, broker kmsg.Requestor, p Partition, dir string) error {
	topics := []kmsg.AlterReplicaLogDirsRequestDirTopic{{Topic: p.Topic, Partitions: []int32{p.Index}}}
	req := kmsg.AlterReplicaLogDirsRequest{Dirs: []kmsg.AlterReplicaLogDirsRequestDir{{Dir: dir, Topics: topics}}}
	resp, err := req.RequestWith(ctx, broker)
	if err != nil {
		return err
	}
	return FirstError(resp)
}
