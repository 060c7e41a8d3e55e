package extremes

import (
	"fmt"
	"hash/crc32"
	"math"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
)

// extremeValues are the values that are tried, by type. 9223372036855 milliseconds just overflow as nanoseconds.
var extremeValues = map[kmsg.ConfigType][]string{
	kmsg.ConfigTypeBoolean: {"false", "true"},
	kmsg.ConfigTypeShort:   {"-1", "0", "1", "32767"},
	kmsg.ConfigTypeInt:     {"-2147483648", "-1", "0", "1", "2147483647"},
	kmsg.ConfigTypeLong:    {"-9223372036854775808", "-1", "0", "1", "9223372036855", "9223372036854775807"},
	kmsg.ConfigTypeDouble:  {"-1", "0", "1e-300", "1", "Infinity", "NaN"},
	kmsg.ConfigTypeList:    {""},
}

// expectedRefusals are the steps that fail because a setting does what it says, by key and value.
var expectedRefusals = map[string]string{
	"node.id": "start: 1", "controller.quorum.voters": "create: ", // the nodes get the same id, or form no cluster
	"num.partitions": "create: 2147483647",

	"share.coordinator.state.topic.replication.factor": "share: 32767",

	"message.max.bytes": "produce: 0 1", "max.message.bytes": "produce: 0 1",
	"max.decompressed.message.bytes": "produce: 1", "internal.segment.bytes": "produce: -2147483648 -1 0 1",
	"log.message.timestamp.before.max.ms": "produce: 0 1", "message.timestamp.before.max.ms": "produce: 0 1",

	"log.retention.bytes": "fetch: 0 1", "retention.bytes": "fetch: 0 1",
	"log.retention.ms": "fetch: 1", "retention.ms": "fetch: 0 1", "odradek.offsets.retention.ms": "offsets: 1",

	"odradek.limit.groups.bytes": "commit: 1", "odradek.limit.transactional.ids.bytes": "transact: 1",

	"offsets.topic.replication.factor": "commit: 32767",
	"group.initial.rebalance.delay.ms": "join: 2147483647", "group.min.session.timeout.ms": "join: 2147483647",
	"group.max.session.timeout.ms": "join: -2147483648 -1 0 1",
	"transaction.max.timeout.ms":   "transact: 1", "transaction.state.log.replication.factor": "transact: 32767",
}

// maxAllocation is the memory that one run may allocate. The usual amount is a tenth of it.
const maxAllocation = 400 << 20

// forEachExtreme runs a subtest for each extreme value of the keys that have an effect. With -short it runs a
// sample.
func forEachExtreme(t *testing.T, keys []config.Key, test func(*testing.T, config.Key, config.Setting)) {
	for _, k := range keys {
		for _, value := range extremeValues[k.Type] {
			name := k.Name + "=" + value
			isSampled := !testing.Short() || crc32.ChecksumIEEE([]byte(name))%16 == 0
			if k.Is(config.Supported) && isSampled {
				t.Run(name, func(t *testing.T) { test(t, k, config.Setting{Key: k.Name, Value: value}) })
			}
		}
	}
}

// run plays the workload. change is called after the setup, and reports whether it was accepted.
func run(t *testing.T, s config.Setting, static []config.Setting, change func(*fixture) bool) {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	c := newFixture(static)
	defer c.world.Close()
	failed := c.play(setup)
	if failed == "" && !change(c) && c.err == nil {
		return
	}
	if failed == "" && strings.Contains(s.Key, "share.") {
		failed = c.play(shareWorkload)
	} else if failed == "" {
		failed = c.play(workload)
	}
	c.pause(stepTimeout / 10)
	runtime.ReadMemStats(&after)
	switch allocated := after.TotalAlloc - before.TotalAlloc; {
	case c.err != nil:
		t.Errorf("step %q: %v", failed, c.err)
	case failed == "" && expectedFailure(s) != "":
		t.Errorf("step %q succeeds", expectedFailure(s))
	case failed != expectedFailure(s):
		t.Errorf("step %q fails. The log:\n%s", failed, strings.Join(c.log, "\n"))
	case allocated > maxAllocation:
		t.Errorf("%d MiB were allocated", allocated>>20)
	}
}

// expectedFailure returns the step that a setting refuses, or "".
func expectedFailure(s config.Setting) string {
	name, values, _ := strings.Cut(expectedRefusals[s.Key], ": ")
	if slices.Contains(strings.Split(values, " "), s.Value) {
		return name
	}
	return ""
}

// play runs steps until one fails, and returns its name.
func (c *fixture) play(steps []step) (failed string) {
	for _, s := range steps {
		if !s.run(c) {
			return s.name
		}
	}
	return ""
}

// setUsualQuotas lets the settings of quota windows matter.
func setUsualQuotas(c *fixture) bool {
	c.setQuota("client-id", c.clientID, "producer_byte_rate", 1e6)
	c.setQuota("client-id", c.clientID, "consumer_byte_rate", 1e6)
	c.setQuota("client-id", c.clientID, "controller_mutation_rate", 1e3)
	return true
}

func TestTheWorkloadCompletesWithUsualSettings(t *testing.T) {
	run(t, config.Setting{}, nil, setUsualQuotas)
}

func TestExtremeStaticSettings(t *testing.T) {
	forEachExtreme(t, config.BrokerKeys(), func(t *testing.T, _ config.Key, s config.Setting) {
		for node := range nodeCount {
			if _, _, err := config.Load(settingsOf(node), []config.Setting{s}); err != nil {
				return
			}
		}
		run(t, s, []config.Setting{s}, setUsualQuotas)
	})
}

func TestExtremeDynamicSettings(t *testing.T) {
	for _, r := range []struct {
		kind kmsg.ConfigResourceType
		name string
		keys []config.Key
	}{
		{kmsg.ConfigResourceTypeBroker, "", config.BrokerKeys()},
		{kmsg.ConfigResourceTypeTopic, topic, config.TopicKeys()},
		{kmsg.ConfigResourceTypeGroupConfig, group, config.GroupKeys()},
	} {
		forEachExtreme(t, r.keys, func(t *testing.T, k config.Key, s config.Setting) {
			if r.name != "" || k.Is(config.ClusterWide) {
				run(t, s, nil, func(c *fixture) bool { return c.alter(r.kind, r.name, s) })
			}
		})
	}
}

// A quota may block its own client, but no other.
func TestExtremeQuotas(t *testing.T) {
	values := []float64{-1, 0, 5e-324, 1, math.MaxInt32, math.MaxInt64, math.MaxFloat64, math.Inf(1), math.NaN()}
	if testing.Short() {
		values = values[2:4]
	}
	keys := []string{"producer_byte_rate", "consumer_byte_rate", "request_percentage", "controller_mutation_rate"}
	for _, key := range append(keys, "connection_creation_rate") {
		entity, name := "client-id", "limited"
		if !slices.Contains(keys, key) {
			entity, name = "ip", "10.9.9.9"
		}
		for _, value := range values {
			t.Run(fmt.Sprint(key, "=", value), func(t *testing.T) {
				run(t, config.Setting{}, nil, func(c *fixture) bool {
					return c.setQuota(entity, name, key, value) && c.useAs(name)
				})
			})
		}
	}
}

// useAs sends requests of each kind of quota with another client id. Their results do not matter.
func (c *fixture) useAs(clientID string) bool {
	own := c.clientID
	c.clientID = clientID
	c.produce()
	c.fetch()
	c.request(1, &kmsg.CreateTopicsRequest{Version: 7, TimeoutMillis: 5000, Topics: []kmsg.CreateTopicsRequestTopic{
		{Topic: "other", NumPartitions: 2, ReplicationFactor: 1},
	}})
	c.clientID = own
	for node := range nodeCount {
		c.disconnect(node)
	}
	return true
}

func TestIgnoredConfigsAreLoggedWhenSetAndAtEachStart(t *testing.T) {
	c := newFixture(nil)
	defer c.world.Close()
	c.play(setup)
	c.alter(kmsg.ConfigResourceTypeBroker, "1", config.Setting{Key: "background.threads", Value: "11"})
	c.alter(kmsg.ConfigResourceTypeBroker, "", config.Setting{Key: "a\nb", Value: "1"})
	c.alter(kmsg.ConfigResourceTypeGroupConfig, group, config.Setting{Key: "streams.num.standby.replicas", Value: "1"})
	c.alter(kmsg.ConfigResourceTypeClientMetrics, "m", config.Setting{Key: "interval.ms", Value: "1000"})
	c.request(0, &kmsg.CreateTopicsRequest{Version: 7, TimeoutMillis: 5000, Topics: []kmsg.CreateTopicsRequestTopic{{
		Topic: "u", NumPartitions: 1, ReplicationFactor: 1,
		Configs: []kmsg.CreateTopicsRequestTopicConfig{{Name: "preallocate", Value: new("true")}},
	}}})
	c.restart()
	isChange := func(line string) bool { return strings.Contains(line, ". Cause: ") }
	log := strings.Join(slices.DeleteFunc(c.log, isChange), "\n")
	for text, nodes := range map[string]int{
		`broker "1": the config "background.threads" has no effect`:          1,
		`all brokers: the config "a\nb" is unknown`:                          nodeCount,
		`topic "u": the config "preallocate" has no effect`:                  nodeCount,
		`group "g": the config "streams.num.standby.replicas" has no effect`: nodeCount,
		`client metrics "m": the config "interval.ms" has no effect`:         nodeCount,
		"throttled": 0,
	} {
		if got := strings.Count(log, text); got != 2*nodes {
			t.Errorf("%d lines, want %d, with: %s", got, 2*nodes, text)
		}
	}
}
