package scenario_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/sim/world"
)

// expectLogged carries out an action and waits. Of the lines that all nodes log meanwhile, exactly one must match
// each pattern. It returns those that have a cause.
func (c *rackCluster) expectLogged(wait time.Duration, action func(), patterns ...string) (lines []string) {
	c.t.Helper()
	c.w.OnLog = func(_ *world.Node, line string) { lines = append(lines, line) }
	action()
	c.runFor(wait)
	c.w.OnLog = nil
	all := strings.Join(lines, "\n")
	for _, pattern := range patterns {
		if n := len(regexp.MustCompile("(?m)"+pattern).FindAllString(all, -1)); n != 1 {
			c.t.Errorf("%d lines match %s:\n%s", n, pattern, all)
		}
	}
	return slices.DeleteFunc(lines, func(line string) bool { return !strings.Contains(line, "Cause: ") })
}

func TestChangesOfAnAdministratorAreLoggedOnceWithTheirSender(t *testing.T) {
	const (
		wait   = 5 * time.Second
		sender = ` of "User:ANONYMOUS".*, client id "test"$`
	)
	c := newRackCluster(t, config.Setting{Key: "log.retention.check.interval.ms", Value: "1000"},
		config.Setting{Key: "log.retention.ms", Value: "-1"})
	c.expectLogged(wait, func() { c.create([]int32{1}) },
		`^topic "t" is created with id \S+, partitions: 1, replication factor: 1. Cause: CreateTopics`+sender)
	c.produce("a")
	c.produce("b")
	c.expectLogged(wait, func() {
		c.request(0, &kmsg.DeleteRecordsRequest{TimeoutMillis: 1000, Topics: []kmsg.DeleteRecordsRequestTopic{
			{Topic: "t", Partitions: []kmsg.DeleteRecordsRequestTopicPartition{{Offset: 1}}},
		}})
	}, `t-0: records 0 to 0 are deleted. Cause: DeleteRecords`+sender)
	c.expectLogged(wait, func() { c.setConfig(kmsg.ConfigResourceTypeTopic, "t", "retention.ms", "1") },
		`^topic "t": the config "retention.ms" is set to "1". Cause: \w+`+sender,
		`t-0: records 1 to 1 are deleted. Cause: retention.ms=1,`)
	c.expectLogged(wait, func() { c.setClusterConfig("log.retention.bytes", "12345") },
		`^all brokers: the config "log.retention.bytes" is set. Cause: \w+`+sender)
	c.expectLogged(wait, func() { c.setDefaultQuota("producer_byte_rate", 2_000_000) },
		`^default \S+: the quota producer_byte_rate is set to 2000000. Cause: AlterClientQuotas`+sender)
	c.expectLogged(wait, func() { c.assign(2) },
		`^reassignment begins: t-0 \(\[1\] -> \[2\]\). Cause: \w+`+sender,
		`^reassignment ends: t-0 \(\[2 1\] -> \[2\]\). Cause: leader 1`, `^new leader: t-0 \(1 -> 2\)`)
	c.expectLogged(wait, c.deleteTopic, `^topic "t" with id \S+ is deleted. Cause: DeleteTopics`+sender)
	if lines := c.expectLogged(2*time.Minute, func() {}); len(lines) > 0 {
		t.Errorf("an idle cluster logs %q", lines)
	}
}

func TestAFailoverOfManyPartitionsTakesAFewLines(t *testing.T) {
	c := newRackCluster(t)
	c.create(slices.Repeat([][]int32{{3, 1, 2}}, 200)...)
	n := c.w.Nodes()[2]
	lines := c.expectLogged(15*time.Second, n.Kill, `^broker 3 is fenced. Cause: no heartbeat`,
		`^new leader: t-0 \(3 -> 1\), .* and 195 more. Cause: no heartbeat`,
		`^ISR shrinks: t-0 \(\[3 1 2\] -> \[1 2\]\), .* and 195 more. Cause: no heartbeat`)
	later := c.expectLogged(15*time.Second, n.Start, `^broker 3 is registered`, `^broker 3 is in service`)
	lines = append(lines, later...)
	if len(lines) > 8 || !strings.HasPrefix(lines[len(lines)-1], "ISR grows") {
		t.Errorf("%d lines: %q", len(lines), lines)
	}
	c.expectLogged(15*time.Second, n.Stop, `^this node is shutting down`,
		`^ISR shrinks: .* Cause: the shutdown of broker 3`)
}

func TestRebalancesAndExpiredOffsetsAreLoggedWithTheirCause(t *testing.T) {
	c := newRackCluster(t, config.Setting{Key: "offsets.retention.minutes", Value: "1"},
		config.Setting{Key: "offsets.topic.num.partitions", Value: "1"},
		config.Setting{Key: "offsets.retention.check.interval.ms", Value: "1000"})
	c.create()
	var node int
	c.expectLogged(70*time.Second, func() { node = c.commitOffset("old", 1, 0) },
		`^group "old": 1 of 1 committed offsets have expired. Cause: offsets.retention.minutes`)
	c.expectLogged(time.Minute, func() {
		c.request(node, &kmsg.JoinGroupRequest{
			Version: 8, Group: "classic", InstanceID: new("i"), Reason: new("a test"), ProtocolType: "other",
			SessionTimeoutMillis: 10_000, RebalanceTimeoutMillis: 30_000,
			Protocols: []kmsg.JoinGroupRequestProtocol{{Name: "p"}},
		})
		c.request(node, &kmsg.ConsumerGroupHeartbeatRequest{
			Version: 1, Group: "consumer", MemberID: "m", RebalanceTimeoutMillis: 30_000,
			SubscribedTopicNames: []string{"t"}, Topics: []kmsg.ConsumerGroupHeartbeatRequestTopic{},
		})
	},
		`^group "classic": rebalance after generation 0. Cause: member "i-\S+ has joined \("a test"\)$`,
		`^group "classic": generation 1 begins, members: 1$`,
		`^group "classic": rebalance after generation 1. Cause: member "i-\S+ sent no heartbeat`,
		`^group "consumer": rebalance to epoch \d, members: 1. Cause: member "m" has joined$`,
		`^group "consumer": rebalance to epoch \d, members: 0. Cause: member "m" sent no heartbeat`)
}
