package admin

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
)

// ParsePartitions parses partitions in the format of kafka-consumer-groups: a topic, or
// topic:0,1,2.
func ParsePartitions(ctx context.Context, adm *kadm.Client, specs []string) (kadm.TopicsSet, error) {
	set := kadm.TopicsSet{}
	for _, spec := range specs {
		topic, list, some := strings.Cut(spec, ":")
		if !some {
			if err := addAllPartitions(ctx, adm, set, topic); err != nil {
				return nil, err
			}
			continue
		}
		for _, text := range strings.Split(list, ",") {
			p, err := strconv.ParseInt(text, 10, 32)
			if err != nil || p < 0 {
				return nil, fmt.Errorf("%q is not of the form topic or topic:partition,partition", spec)
			}
			set.Add(topic, int32(p))
		}
	}
	return set, nil
}

// addAllPartitions adds every partition of a topic to set.
func addAllPartitions(ctx context.Context, adm *kadm.Client, set kadm.TopicsSet, topic string) error {
	found, err := adm.ListTopics(ctx, topic)
	if err == nil {
		err = found[topic].Err
	}
	if err != nil {
		return fmt.Errorf("topic %s: %w", topic, err)
	}
	set.Add(topic, found[topic].Partitions.Numbers()...)
	return nil
}

// CommittedPartitions returns the partitions for which a group has committed an offset.
func CommittedPartitions(offsets kadm.OffsetResponses) kadm.TopicsSet {
	set := kadm.TopicsSet{}
	offsets.Each(func(o kadm.OffsetResponse) {
		if o.At >= 0 {
			set.Add(o.Topic, o.Partition)
		}
	})
	return set
}
