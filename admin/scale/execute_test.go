package scale

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
	"odradek/kafkatest"
)

// testCluster is a cluster in this process, with a Client.
type testCluster struct {
	*Client
	t     *testing.T
	nodes *kafkatest.Cluster
	notes string
}

// startCluster starts nodes whose followers fetch one batch at a time. With a rate of 1, a move then never ends.
func startCluster(t *testing.T, nodes int, properties ...string) *testCluster {
	t.Parallel()
	c := &testCluster{t: t}
	c.nodes = kafkatest.StartCluster(t, nodes,
		append(properties, "replica.fetch.max.bytes=1", "replica.fetch.wait.max.ms=50", "min.insync.replicas=1")...)
	kafka := c.nodes.Client(kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.MetadataMinAge(10*time.Millisecond),
		kgo.RetryBackoffFn(func(int) time.Duration { return 20 * time.Millisecond }))
	c.Client = NewClient(kafka, 20*time.Second, func(text string) { c.notes += text + "\n" })
	return c
}

func (c *testCluster) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

const batchesPerPartition = 10

// create creates a topic with records, and waits until all brokers know it.
func (c *testCluster) create(topic string, partitions int32, factor int16) {
	c.t.Helper()
	_, err := kadm.NewClient(c.kafka).CreateTopic(c.t.Context(), partitions, factor, nil, topic)
	c.must(err)
	for i := range batchesPerPartition {
		var records []*kgo.Record
		for p := range partitions {
			records = append(records, &kgo.Record{Topic: topic, Partition: p, Value: fmt.Append(nil, i)})
		}
		c.must(c.kafka.ProduceSync(c.t.Context(), records...).FirstErr())
	}
}

func (c *testCluster) layout() *Layout {
	c.t.Helper()
	l, err := c.Load(c.t.Context())
	c.must(err)
	return l
}

// execute makes a plan and executes it. It calls onStep after each step, until that returns true.
func (c *testCluster) execute(ctx context.Context, goal Goal, o Options, onStep func(Progress) (isDone bool)) error {
	c.t.Helper()
	plan, err := c.layout().Plan(goal)
	c.must(err)
	o.OnProgress = func(p Progress) {
		if onStep != nil && onStep(p) {
			onStep = nil
		}
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	return c.Execute(ctx, plan, o)
}

// expectThrottles waits until each running broker knows of a topic with a throttle or of its own rate, or none does.
func (c *testCluster) expectThrottles(want bool) {
	c.t.Helper()
	var found []string
	if !c.await(c.t.Context(), func(ctx context.Context) bool {
		l := c.layout()
		found = nil
		for topic := range l.throttledTopics() {
			found = append(found, topic)
		}
		topics := len(found)
		for id, b := range l.brokers {
			if !b.isUp {
				continue
			}
			name := fmt.Sprint(id)
			configs, err := admin.DescribeConfigs(ctx, c.kafka, kmsg.ConfigResourceTypeBroker, name)
			if err == nil && configs[name].Value(admin.ThrottleRates[0]) != "" {
				found = append(found, name)
			}
		}
		return (topics > 0) == want && (len(found) > topics) == want
	}) {
		c.t.Fatalf("these have throttles: %v", found)
	}
}

func (c *testCluster) expectNote(text string) {
	c.t.Helper()
	if !strings.Contains(c.notes, text) {
		c.t.Errorf("no note has %q:\n%s", text, c.notes)
	}
}

func (c *testCluster) expectError(err error, text string) {
	c.t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		c.t.Fatalf("the error is %v, want %q", err, text)
	}
}

func TestADrainSurvivesAnInterruptionAndTheLossOfTheController(t *testing.T) {
	c := startCluster(t, 3)
	c.create("t", 6, 2)
	quorum, err := admin.DescribeQuorum(t.Context(), c.kafka)
	c.must(err)
	id := quorum.Topics[0].Partitions[0].LeaderID
	goal := Goal{Drain: []int32{id}}
	c.expectError(c.Remove(t.Context(), id), "odradek cluster drain")

	ctx, interrupt := context.WithCancel(t.Context())
	steps := 0
	c.expectError(c.execute(ctx, goal, Options{Rate: 1, MaxMoves: 2}, func(p Progress) bool {
		steps++
		if steps == 4 {
			interrupt()
		}
		return false
	}), "canceled")
	if moving := c.layout().moving; len(moving) != 2 {
		t.Fatalf("these are moving: %v", moving)
	}
	c.expectNote("2 partitions go on moving, so the throttle stays")
	c.expectThrottles(true)

	c.must(c.execute(t.Context(), goal, Options{Rate: 1 << 30, MaxMoves: 1}, func(Progress) bool {
		c.nodes.Kill(int(id))
		return true
	}))
	c.expectThrottles(false)
	c.must(c.Remove(t.Context(), id))
	c.expectNote(fmt.Sprintf("Removed voter %d. The quorum has 2 voters now.\nRemoved broker %[1]d.", id))
	for p, state := range c.layout().partitions {
		if len(state.ISR) != 2 || slices.Contains(state.Replicas, id) {
			t.Errorf("%s: %+v", p, state)
		}
	}
	if n := len(c.nodes.Records("t")); n != 6*batchesPerPartition {
		t.Errorf("%d records are left", n)
	}
}

func TestAnExecutionNoticesOtherCommands(t *testing.T) {
	c := startCluster(t, 2)
	c.create("t", 2, 1)
	c.create("other", 1, 1)
	goal, slowly := Goal{Topic: "t", Factor: 2}, Options{Rate: 1, MaxMoves: 1}
	all := func(admin.Partition, admin.Reassignment) bool { return true }

	t.Log("a second command moves another topic")
	err := c.execute(t.Context(), goal, slowly, func(Progress) bool {
		other := admin.PartitionOf("other", 0)
		c.must(c.alterConfigs(t.Context(), admin.ConfigChange{
			Kind: kmsg.ConfigResourceTypeTopic, Name: "other", Set: map[string]string{admin.ThrottleReplicas[0]: "*"},
		}))
		c.must(c.alterConfigs(t.Context(), admin.SetRates([]int32{0, 1}, 1, admin.ThrottleRates...)...))
		_, err := admin.Reassign(t.Context(), c.kafka, map[admin.Partition][]int32{other: {0, 1}}, true)
		c.must(err)
		return true
	})
	c.expectError(err, "it is moving other-0 to the brokers [0 1]")
	if n, err := c.Cancel(t.Context(), all); n != 2 || err != nil {
		t.Fatalf("%d moves were cancelled: %v", n, err)
	}
	c.expectThrottles(false)
	if !c.layout().configs["other"].ThrottlesAll() {
		t.Error("the throttle that the operator has set was removed")
	}

	t.Log("a second command cancels")
	lagTimeout := c.lagTimeout
	err = c.execute(t.Context(), goal, slowly, func(Progress) bool {
		_, err := c.Cancel(t.Context(), all)
		c.must(err)
		c.lagTimeout = 100 * time.Millisecond
		return true
	})
	c.lagTimeout = lagTimeout
	c.expectError(err, "or cancelled its move")
	if l := c.layout(); len(l.moving) > 0 || l.replicasOn(0)+l.replicasOn(1) != 3 {
		t.Fatalf("the command has gone on: %+v", l.partitions)
	}

	t.Log("the topic is deleted")
	c.must(c.execute(t.Context(), goal, slowly, func(Progress) bool {
		_, err := kadm.NewClient(c.kafka).DeleteTopic(t.Context(), "t")
		c.must(err)
		return true
	}))
	c.expectNote("Topic t was deleted")
	c.expectThrottles(false)
}

func TestATopicThatTheUserCannotSeeIsAnError(t *testing.T) {
	c := startCluster(t, 1, "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
		"allow.everyone.if.no.acl.found=true")
	c.create("secret", 1, 1)
	acl := kadm.NewACLs().Topics("secret").ResourcePatternType(kadm.ACLPatternLiteral).
		Allow("User:other").AllowHosts("*").Operations(kadm.OpAll)
	_, err := kadm.NewClient(c.kafka).CreateACLs(t.Context(), acl)
	c.must(err)
	if !c.await(t.Context(), func(ctx context.Context) bool {
		_, err = c.CheckStop(ctx, 0)
		return errors.Is(err, kerr.TopicAuthorizationFailed) && strings.HasPrefix(err.Error(), "topic secret")
	}) {
		t.Errorf("the error is %v", err)
	}
}
