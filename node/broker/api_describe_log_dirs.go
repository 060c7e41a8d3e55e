package broker

// DescribeLogDirs, key 35, versions 1 to 5: the log directories with the sizes of their partitions and of
// their disks (KIP-827).

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/replicas"
	"odradek/node/wire"
)

func init() { addHandler((*shard).describeLogDirs) }

// describeLogDirs handles a DescribeLogDirs request.
func (s *shard) describeLogDirs(k *call, req *kmsg.DescribeLogDirsRequest) {
	if wire.IsTrafficRequest(req) {
		s.describeTraffic(k)
		return
	}
	if isBackup, flushes := wire.ParseBackupRequest(req); isBackup {
		s.describeBackup(k, flushes)
		return
	}
	if isHealth, contactsVoters := wire.ParseHealthRequest(req); isHealth {
		s.describeHealth(k, contactsVoters)
		return
	}
	var all []replicas.PartitionSize
	left := s.node.shards
	for i := range s.node.shards {
		sendToReplicas(s.router, i+1, replicas.LogSizesRequest{Req: req}, func(some []replicas.PartitionSize) {
			all = append(all, some...)
			left--
			if left == 0 {
				resp := s.logDirsResponse(all)
				s.Start(
					func(t *env.Task) error { return addDiskSizes(t, s.replicas, resp) },
					func(error) { k.reply(resp) },
				)
			}
		})
	}
}

// logDirsResponse returns the response with the sizes from all shards.
func (s *shard) logDirsResponse(all []replicas.PartitionSize) *kmsg.DescribeLogDirsResponse {
	resp := kmsg.NewPtrDescribeLogDirsResponse()
	for _, d := range s.replicas.Dirs() {
		x := kmsg.DescribeLogDirsResponseDir{Dir: d.Path, TotalBytes: -1, UsableBytes: -1}
		if s.replicas.IsOffline(d.Path) {
			x.ErrorCode = kerr.KafkaStorageError.Code
		} else {
			x.Topics, x.IsCordoned = topicsInDir(d.Path, all), s.replicas.IsCordoned(d)
		}
		resp.Dirs = append(resp.Dirs, x)
	}
	return resp
}

// addDiskSizes adds the total and usable bytes of the directories that are online. They stay -1 where the disk
// reports an error. What is free on a full disk is the node's reserve, which records cannot use.
func addDiskSizes(t *env.Task, set *replicas.Set, resp *kmsg.DescribeLogDirsResponse) error {
	for i := range resp.Dirs {
		d := &resp.Dirs[i]
		if d.ErrorCode != 0 {
			continue
		}
		if done := t.Do(env.Disk{Kind: env.FreeSpace, Path: d.Dir}); done.Err == nil {
			d.TotalBytes, d.UsableBytes = done.Capacity, done.Size
		}
		if set.IsFull(d.Dir) {
			d.UsableBytes = 0
		}
	}
	return nil
}

// topicsInDir returns the sizes of the partitions in a log directory, by topic.
func topicsInDir(dir string, all []replicas.PartitionSize) (topics []kmsg.DescribeLogDirsResponseDirTopic) {
	positions := map[string]int{}
	for _, e := range all {
		if e.Dir != dir {
			continue
		}
		at, isListed := positions[e.Topic]
		if !isListed {
			at, positions[e.Topic] = len(topics), len(topics)
			topics = append(topics, kmsg.DescribeLogDirsResponseDirTopic{Topic: e.Topic})
		}
		topics[at].Partitions = append(topics[at].Partitions, kmsg.DescribeLogDirsResponseDirTopicPartition{
			Partition: e.Index,
			Size:      e.Size,
			OffsetLag: e.Lag,
			IsFuture:  e.IsFuture,
		})
	}
	return topics
}
