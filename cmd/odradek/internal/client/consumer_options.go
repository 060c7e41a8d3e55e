package client

import (
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/admin"
	"odradek/cmd/odradek/internal/java"
)

// Subscription selects what to consume.
type Subscription struct {
	Topic      string
	Pattern    string               // instead of Topic: a regular expression for whole names
	Partitions map[int32]kgo.Offset // of Topic; nil: the group of group.id assigns them

	OnAssigned, OnRevoked func([]admin.Partition) // called from another goroutine; may be nil
}

func (c *Config) fetchOptions(s Subscription) clientOptions {
	reset := c.resetOffset()
	opts := clientOptions{
		kgo.ConsumeStartOffset(reset), kgo.ConsumeResetOffset(reset),
		kgo.Rack(c.text("client.rack", "")),
		kgo.FetchMaxWait(max(c.millis("fetch.max.wait.ms", 500), 10*time.Millisecond)),
		kgo.FetchMinBytes(c.number("fetch.min.bytes", 1)),
		kgo.FetchMaxBytes(c.number("fetch.max.bytes", 50<<20)),
		kgo.FetchMaxPartitionBytes(c.number("max.partition.fetch.bytes", 1<<20)), kgo.BrokerMaxReadBytes(1 << 30),
		kgo.FetchIsolationLevel(choice(c, "isolation.level", "read_uncommitted",
			map[string]kgo.IsolationLevel{
				"read_uncommitted": kgo.ReadUncommitted(), "read_committed": kgo.ReadCommitted(),
			})),
	}
	opts.addIf(c.isEnabled("allow.auto.create.topics", true) && s.Pattern == "", kgo.AllowAutoTopicCreation())
	switch {
	case s.Partitions != nil:
		return append(opts, kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{s.Topic: s.Partitions}))
	case s.Pattern != "":
		return append(opts, kgo.ConsumeRegex(), kgo.ConsumeTopics("^(?:"+s.Pattern+")$"))
	}
	return append(opts, kgo.ConsumeTopics(s.Topic))
}

func (c *Config) resetOffset() kgo.Offset {
	const key = "auto.offset.reset"
	if age, err := java.ParseDuration(strings.TrimPrefix(c.text(key, ""), "by_duration:")); err == nil {
		return kgo.LookbackOffset(age)
	}
	return choice(c, key, "latest", map[string]kgo.Offset{
		"earliest": kgo.NewOffset().AtStart(), "latest": kgo.NewOffset().AtEnd(), "none": kgo.NewOffset().AtCommitted(),
	})
}

func (c *Config) groupOptions() clientOptions {
	opts := clientOptions{
		kgo.ConsumerGroup(c.text("group.id", "")), kgo.DisableAutoCommit(), kgo.BlockRebalanceOnPoll(),
		kgo.SessionTimeout(c.millis("session.timeout.ms", 45_000)),
		kgo.HeartbeatInterval(c.millis("heartbeat.interval.ms", 3000)),
		kgo.RebalanceTimeout(c.millis("max.poll.interval.ms", 300_000)),
	}
	opts.addIf(c.text("group.instance.id", "") != "", kgo.InstanceID(c.text("group.instance.id", "")))
	if choice(c, "group.protocol", "classic", map[string]bool{"classic": true, "consumer": false}) {
		return append(opts, kgo.Balancers(c.classicBalancers()...))
	}
	return append(opts, kgo.ServerSideBalancer(), kgo.Balancers(choice(c, "group.remote.assignor", "uniform",
		map[string]kgo.GroupBalancer{"uniform": kgo.CooperativeStickyBalancer(), "range": kgo.RangeBalancer()})))
}

func (c *Config) classicBalancers() (all []kgo.GroupBalancer) {
	const key = "partition.assignment.strategy"
	known := map[string]kgo.GroupBalancer{
		"RangeAssignor": kgo.RangeBalancer(), "RoundRobinAssignor": kgo.RoundRobinBalancer(),
		"StickyAssignor": kgo.StickyBalancer(), "CooperativeStickyAssignor": kgo.CooperativeStickyBalancer(),
	}
	for class := range strings.SplitSeq(c.text(key, "RangeAssignor,CooperativeStickyAssignor"), ",") {
		all = append(all, known[strings.TrimPrefix(strings.TrimSpace(class), "org.apache.kafka.clients.consumer.")])
	}
	if slices.Contains(all, nil) {
		c.reject(key, "only the assignors that come with Kafka are available")
	}
	return all
}
