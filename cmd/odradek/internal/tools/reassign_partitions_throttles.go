package tools

import (
	"odradek/admin"
	"odradek/cmd/odradek/internal/java"
)

// dirMoveRate is the config of a broker that limits moves between its log directories (KIP-113).
const dirMoveRate = "replica.alter.log.dirs.io.max.bytes.per.second"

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

// transfersOf includes the active moves, so that these stay throttled. current and plan have the same partitions.
func transfersOf(current, plan reassignmentPlan, active activeMoves) map[admin.Partition]admin.Transfer {
	all := map[admin.Partition]admin.Transfer{}
	for p, r := range active {
		all[p] = admin.NewTransfer(admin.OldReplicas(r), r.Replicas)
	}
	for i, a := range plan {
		sources := without(current[i].Replicas, active[a.Partition].AddingReplicas...)
		all[a.Partition] = admin.NewTransfer(sources, a.Replicas)
	}
	return all
}

func throttleTransfers(c *call, all map[admin.Partition]admin.Transfer) error {
	lists, brokers := admin.ListThrottledReplicas(all)
	if err := setConfigs(c, lists); err != nil {
		return err
	}
	return setRates(c, "inter-broker", c.Long("throttle"), brokers, admin.ThrottleRates...)
}

func setRates(c *call, name string, rate int64, brokers []int32, keys ...string) error {
	err := setConfigs(c, admin.SetRates(distinct(brokers), rate, keys...))
	if err == nil {
		c.printf("The %s throttle limit was set to %d B/s\n", name, rate)
	}
	return err
}

func setConfigs(c *call, all []admin.ConfigChange) error {
	return untilError(all, func(x admin.ConfigChange) error { return c.admin.AlterConfigs(x.Kind, x.Name, x.Set) })
}

// clearThrottles removes the throttles of all brokers and of the plan's topics, unless --preserve-throttles is given.
func clearThrottles(c *call, plan reassignmentPlan) error {
	live, err := c.admin.NodeIDs()
	if err != nil || c.Has("preserve-throttles") {
		return err
	}
	brokers := texts(distinct(append(live, plan.brokers()...)))
	if err := clearConfigs(c, "broker", brokers, append([]string{dirMoveRate}, admin.ThrottleRates...)...); err != nil {
		return err
	}
	return clearConfigs(c, "topic", java.HashSet(plan.topics()), admin.ThrottleReplicas...)
}

func clearConfigs(c *call, kind string, names []string, keys ...string) error {
	c.printf("Clearing %s-level throttles on %s %s\n", kind, kind+plural(names), join(names, ","))
	return untilError(names, func(name string) error {
		return c.admin.AlterConfigs(configResources[kind+"s"], name, nil, keys...)
	})
}
