package tools

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/cmd/odradek/internal/admin"
	"odradek/cmd/odradek/internal/java"
)

// Configs of brokers and topics that limit moves (KIP-73, KIP-113).
const (
	leaderRate       = "leader.replication.throttled.rate"
	followerRate     = "follower.replication.throttled.rate"
	dirMoveRate      = "replica.alter.log.dirs.io.max.bytes.per.second"
	leaderReplicas   = "leader.replication.throttled.replicas"
	followerReplicas = "follower.replication.throttled.replicas"
)

func setThrottles(c *call, current, plan reassignmentPlan, active activeMoves) error {
	if c.Long("throttle") >= 0 || c.Long("replica-alter-log-dirs-throttle") >= 0 {
		c.println("Warning: You must run --verify periodically, until the reassignment completes, " +
			"to ensure the throttle is removed.")
	}
	if c.Long("throttle") >= 0 {
		if err := throttleTransfers(c, transfersOf(current, plan, active)); err != nil {
			return err
		}
	}
	if rate := c.Long("replica-alter-log-dirs-throttle"); rate >= 0 {
		return setRates(c, "replica-alter-dir", rate,
			mapped(plan.dirMoves(), func(m dirMove) int32 { return m.broker }), dirMoveRate)
	}
	return nil
}

// transfer has the brokers that send the records of a partition, and those that receive them.
type transfer struct{ sources, targets []int32 }

// transfersOf includes the active moves, so that these stay throttled. current and plan have the same partitions.
func transfersOf(current, plan reassignmentPlan, active activeMoves) map[admin.Partition]transfer {
	all := map[admin.Partition]transfer{}
	for p, r := range active {
		all[p] = transfer{without(r.Replicas, r.AddingReplicas...), r.AddingReplicas}
	}
	for i, a := range plan {
		sources := without(current[i].Replicas, active[a.Partition].AddingReplicas...)
		all[a.Partition] = transfer{sources, without(a.Replicas, sources...)}
	}
	return all
}

func throttleTransfers(c *call, all map[admin.Partition]transfer) error {
	var brokers []int32
	for topic, indexes := range admin.ByTopic(admin.Sorted(all)) {
		var leaders, followers []string
		for _, index := range indexes {
			t := all[admin.PartitionOf(topic, index)]
			replica := func(id int32) string { return fmt.Sprintf("%d:%d", index, id) }
			leaders = append(leaders, mapped(t.sources, replica)...)
			followers = append(followers, mapped(t.targets, replica)...)
			brokers = append(append(brokers, t.sources...), t.targets...)
		}
		configs := map[string]string{
			leaderReplicas: join(distinct(leaders), ","), followerReplicas: join(distinct(followers), ","),
		}
		if err := c.admin.AlterConfigs(kmsg.ConfigResourceTypeTopic, topic, configs); err != nil {
			return err
		}
	}
	return setRates(c, "inter-broker", c.Long("throttle"), brokers, leaderRate, followerRate)
}

func setRates(c *call, name string, rate int64, brokers []int32, keys ...string) error {
	configs := map[string]string{}
	for _, key := range keys {
		configs[key] = fmt.Sprint(rate)
	}
	err := untilError(texts(distinct(brokers)), func(id string) error {
		return c.admin.AlterConfigs(kmsg.ConfigResourceTypeBroker, id, configs)
	})
	if err == nil {
		c.printf("The %s throttle limit was set to %d B/s\n", name, rate)
	}
	return err
}

// clearThrottles removes the throttles of all brokers and of the plan's topics, unless --preserve-throttles is given.
func clearThrottles(c *call, plan reassignmentPlan) error {
	live, err := c.admin.NodeIDs()
	if err != nil || c.Has("preserve-throttles") {
		return err
	}
	if err := clearConfigs(c, "broker", texts(distinct(append(live, plan.brokers()...))), leaderRate, followerRate,
		dirMoveRate); err != nil {
		return err
	}
	return clearConfigs(c, "topic", java.HashSet(plan.topics()), leaderReplicas, followerReplicas)
}

func clearConfigs(c *call, kind string, names []string, keys ...string) error {
	c.printf("Clearing %s-level throttles on %s %s\n", kind, kind+plural(names), join(names, ","))
	return untilError(names, func(name string) error {
		return c.admin.AlterConfigs(configResources[kind+"s"], name, nil, keys...)
	})
}
