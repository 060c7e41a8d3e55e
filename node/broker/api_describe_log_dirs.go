package broker

// DescribeLogDirs, key 35, versions 1 to 5: the log directories with the sizes of their partitions. The
// sizes of the disks are not known here (-1).

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/replicas"
)

func init() { addHandler((*shard).describeLogDirs) }

// describeLogDirs handles a DescribeLogDirs request.
func (s *shard) describeLogDirs(k *call, req *kmsg.DescribeLogDirsRequest) {
	var all []replicas.PartitionSize
	left := s.node.shards
	for i := range s.node.shards {
		sendToReplicas(s, i+1, replicas.LogSizesRequest{Req: req}, func(some []replicas.PartitionSize) {
			all = append(all, some...)
			if left--; left == 0 {
				k.reply(s.logDirsResponse(all))
			}
		})
	}
}

// logDirsResponse returns the response with the sizes from all shards.
func (s *shard) logDirsResponse(all []replicas.PartitionSize) *kmsg.DescribeLogDirsResponse {
	resp := kmsg.NewPtrDescribeLogDirsResponse()
	for _, d := range s.replicas.Dirs() {
		x := kmsg.NewDescribeLogDirsResponseDir()
		x.Dir, x.TotalBytes, x.UsableBytes = d.Path, -1, -1
		if s.replicas.IsOffline(d.Path) {
			x.ErrorCode = kerr.KafkaStorageError.Code
		} else {
			for _, e := range all {
				if e.Dir == d.Path {
					addPartitionSize(&x, e)
				}
			}
		}
		resp.Dirs = append(resp.Dirs, x)
	}
	return resp
}

// addPartitionSize adds the size of a partition to a log directory in the response.
func addPartitionSize(x *kmsg.DescribeLogDirsResponseDir, e replicas.PartitionSize) {
	p := kmsg.NewDescribeLogDirsResponseDirTopicPartition()
	p.Partition, p.Size = e.Index, e.Size
	for i := range x.Topics {
		if x.Topics[i].Topic == e.Topic {
			x.Topics[i].Partitions = append(x.Topics[i].Partitions, p)
			return
		}
	}
	t := kmsg.NewDescribeLogDirsResponseDirTopic()
	t.Topic = e.Topic
	t.Partitions = append(t.Partitions, p)
	x.Topics = append(x.Topics, t)
}
