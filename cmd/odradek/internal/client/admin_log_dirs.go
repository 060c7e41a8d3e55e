package client

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/cmd/odradek/internal/admin"
	"odradek/cmd/odradek/internal/java"
)

// LogDir is a log directory of a broker.
type LogDir struct {
	Path     string
	Err      error
	Replicas map[admin.Partition]kmsg.DescribeLogDirsResponseDirTopicPartition
}

// LogDirs returns the log directories of a broker with these partitions, or with all.
func (a *Admin) LogDirs(broker int32, only ...admin.Partition) (all []LogDir, _ error) {
	var req kmsg.DescribeLogDirsRequest
	for topic, indexes := range admin.ByTopic(only) {
		req.Topics = append(req.Topics, kmsg.DescribeLogDirsRequestTopic{Topic: topic, Partitions: indexes})
	}
	resp, err := req.RequestWith(a.Context(), a.At(broker))
	if err != nil {
		return nil, err
	}
	for _, d := range resp.Dirs {
		all = append(all, newLogDir(d))
	}
	return all, nil
}

func newLogDir(d kmsg.DescribeLogDirsResponseDir) LogDir {
	dir := LogDir{
		d.Dir, java.Error(d.ErrorCode, nil), map[admin.Partition]kmsg.DescribeLogDirsResponseDirTopicPartition{},
	}
	for _, t := range d.Topics {
		for _, p := range t.Partitions {
			dir.Replicas[admin.PartitionOf(t.Topic, p.Partition)] = p
		}
	}
	return dir
}
