package diagnosis

import (
	"fmt"
	"slices"

	"odradek/admin"
	"odradek/node/wire"
)

// Problem is something that is wrong with a cluster.
type Problem struct {
	Cause  wire.Cause
	Node   int32  // at which the cause lies, or NoNode
	Text   string // sentences, without the last period
	Remedy string
}

// NoNode is the Node of a problem that belongs to no single one.
const NoNode = -1

// The causes of problems, beside those of package wire.
const (
	CauseNoQuorum    wire.Cause = "no-quorum"
	CauseSilentVoter wire.Cause = "silent-voter"
	CauseLostVote    wire.Cause = "lost-vote"
	CauseBrokerFails wire.Cause = "broker-fails" // it runs, and does not work
	CauseNoLeader    wire.Cause = "no-leader"
	CauseUnderMinISR wire.Cause = "under-min-isr"
	CauseBlockedMove wire.Cause = "blocked-move"
	CauseStore       wire.Cause = "object-store"
	CauseSetting     wire.Cause = "setting" // nothing has failed, but a setting is a risk or was left behind
)

// Problems returns all problems, causes before their effects. A healthy cluster has none.
func (c *Cluster) Problems() []Problem {
	return slices.Concat(c.quorumProblems(), c.brokerProblems(), c.replicaProblems(), c.partitionProblems(),
		c.moveProblems(), StoreProblems(c.Backups()), c.topicProblems())
}

// topicFacts is what the topicChecks look at.
type topicFacts struct {
	admin.Configs
	factor         int  // the lowest of its partitions
	brokers        int  // of the cluster
	isIdle         bool // no partition of the cluster is known to move
	lacksCandidate bool // a partition has no leader, although all its replicas are online
}

const alterTopicConfig = "kafka-configs.sh --bootstrap-server HOST:PORT --alter --topic %s --add-config "

// topicChecks are the problems of topics. The remedy has a verb for the name of the topic.
var topicChecks = []struct {
	cause        wire.Cause
	text, remedy string
	applies      func(topicFacts) bool
}{
	{CauseNoLeader, "has partitions without a leader, although their brokers run",
		"See docs/operate/recovery.md for what %s may have lost. Then run: odradek cluster elect-leaders",
		func(t topicFacts) bool { return t.lacksCandidate }},
	{CauseSetting, "has one replica, which is lost with its disk", "Run: odradek topic alter %s --replication-factor 2",
		func(t topicFacts) bool { return t.factor == 1 && t.brokers > 1 }},
	{CauseSetting, "has fewer replicas than its min.insync.replicas, so fewer acknowledge a record",
		"Add replicas: odradek topic alter %s --replication-factor N",
		func(t topicFacts) bool { return t.factor < t.MinISR() }},
	{CauseSetting, "has min.insync.replicas=1, so one disk may have the only copy of an acknowledged record",
		"Run: " + alterTopicConfig + "min.insync.replicas=2",
		func(t topicFacts) bool { return t.factor >= 3 && t.MinISR() == 1 }},
	{CauseSetting, "allows unclean elections, which lose acknowledged records",
		"Run: " + alterTopicConfig + "unclean.leader.election.enable=false",
		func(t topicFacts) bool { return t.Value("unclean.leader.election.enable") == "true" }},
	{CauseSetting, "has a throttle, although nothing moves",
		"It slows down replicas of %s that catch up. Run: odradek cluster balance --cancel",
		func(t topicFacts) bool { return t.isIdle && t.ThrottlesMoves() }},
}

// topicProblems returns each problem once, with the first topic that has it.
func (c *Cluster) topicProblems() (all []Problem) {
	found := make([][]string, len(topicChecks))
	for _, t := range c.Topics {
		name, facts := admin.TopicName(t), c.factsOf(t)
		for i, check := range topicChecks {
			if len(t.Partitions) > 0 && check.applies(facts) {
				found[i] = append(found[i], name)
			}
		}
	}
	for i, names := range found {
		if len(names) == 0 {
			continue
		}
		check := topicChecks[i]
		p := Problem{check.cause, NoNode, "Topic " + names[0] + " " + check.text, fmt.Sprintf(check.remedy, names[0])}
		if len(names) > 1 {
			p.Text += fmt.Sprintf(". This applies to %d topics", len(names))
		}
		all = append(all, p)
	}
	return all
}

func (c *Cluster) factsOf(t admin.TopicInfo) topicFacts {
	name := admin.TopicName(t)
	facts := topicFacts{
		Configs: c.Details.Configs[name],
		brokers: len(c.Brokers),
		isIdle:  c.Quorum != nil && c.MovesErr == nil && len(c.Details.Moving) == 0,
	}
	for i, p := range t.Partitions {
		if factor := c.Details.ReplicationFactor(name, &p); i == 0 || factor < facts.factor {
			facts.factor = factor
		}
		facts.lacksCandidate = facts.lacksCandidate || (p.LeaderID < 0 && len(p.OfflineReplicas) == 0)
	}
	return facts
}
