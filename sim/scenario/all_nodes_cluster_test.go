package scenario_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/internal/wholebatch"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/recovery"
	"odradek/node/wire"
	"odradek/sim/cluster"
	"odradek/sim/world"
)

// accidentCluster has the topic "t" with several segments and leader epochs, and an operator who
// follows the advice in the log.
type accidentCluster struct {
	*rackCluster
	written      int
	acknowledged []string
	advice       env.Action // the last one that needs a command for the whole cluster
	lastError    string     // with which a node has stopped
}

func newAccidentCluster(t *testing.T, seed uint64, more ...config.Setting) *accidentCluster {
	c := &accidentCluster{rackCluster: newSeededRackCluster(t, seed, append(more,
		config.Setting{Key: "min.insync.replicas", Value: "2"}, config.Setting{
			Key: "odradek.journal.bytes", Value: "65536",
		},
		config.Setting{Key: "odradek.reserve.bytes", Value: "65536"}, config.Setting{
			Key: "log.retention.ms", Value: "-1",
		},
		config.Setting{Key: "log.scrub.interval.ms", Value: "20000"})...)}
	c.w.OnAdvice = func(_ *world.Node, a env.Advice) {
		if a.Action == env.ElectLongestLogs || a.Action == env.RecoverCluster {
			c.advice = a.Action
		}
	}
	for _, n := range c.w.Nodes() {
		n.OnStopped = func(err error) {
			if err != nil {
				c.lastError = err.Error()
			}
		}
	}
	topic := kmsg.CreateTopicsRequestTopic{Topic: "t", NumPartitions: -1, ReplicationFactor: -1}
	topic.ReplicaAssignment = []kmsg.CreateTopicsRequestTopicReplicaAssignment{{Replicas: []int32{1, 2, 3}}}
	topic.Configs = []kmsg.CreateTopicsRequestTopicConfig{{Name: "internal.segment.bytes", Value: new("1000")}}
	c.send(0,
		&kmsg.CreateTopicsRequest{Version: 7, TimeoutMillis: 10_000, Topics: []kmsg.CreateTopicsRequestTopic{topic}})
	c.runFor(time.Second)
	c.write(30)
	c.stop(c.w.Nodes()[0])
	c.w.Nodes()[0].Start()
	c.runFor(5 * time.Second)
	c.write(40)
	c.runFor(3 * time.Second)
	if len(c.acknowledged) != c.written {
		t.Fatalf("%d of %d records were acknowledged", len(c.acknowledged), c.written)
	}
	return c
}

// send returns the response of a node, or nil.
func (c *accidentCluster) send(node int, req kmsg.Request) kmsg.Response {
	n := c.w.Nodes()[node]
	if !n.Up() {
		return nil
	}
	conn, _ := world.OracleTransport{World: c.w, Node: n}.Dial()
	defer conn.Close()
	frame, _, err := conn.RoundTrip(wire.AppendRequest(nil, 1, "test", req)[4:], true)
	if err != nil || frame == nil {
		return nil
	}
	resp, _, _ := wire.ParseResponse(frame, req)
	return resp
}

// partition returns the partition as the first running node knows it.
func (c *accidentCluster) partition() kmsg.MetadataResponseTopicPartition {
	for node := range c.w.Nodes() {
		resp, _ := c.send(node, &kmsg.MetadataRequest{Version: 12}).(*kmsg.MetadataResponse)
		if resp != nil && len(resp.Topics) > 0 && len(resp.Topics[0].Partitions) > 0 {
			c.topic = resp.Topics[0].TopicID
			return resp.Topics[0].Partitions[0]
		}
	}
	return kmsg.MetadataResponseTopicPartition{Leader: -1}
}

// write produces records, as far as that is possible.
func (c *accidentCluster) write(records int) {
	leader := int(c.partition().Leader) - 1
	for range records {
		c.written++
		value := fmt.Sprintf("record %03d", c.written)
		b := record.NewBuilder(record.NewCompressor())
		b.ProducerID, b.ProducerEpoch, b.BaseSequence = int64(c.written), 0, 0
		b.Append(record.Record{Timestamp: 1_700_000_000_000, Value: []byte(value)})
		batch, err := b.Build()
		if err != nil || leader < 0 {
			return
		}
		resp, _ := c.send(leader, produceRequest(batch)).(*kmsg.ProduceResponse)
		if resp != nil && resp.Topics[0].Partitions[0].ErrorCode == 0 {
			c.acknowledged = append(c.acknowledged, value)
		}
	}
}

func (c *accidentCluster) stop(n *world.Node) {
	n.Stop()
	if !c.w.Run(c.w.Now()+time.Minute, 10_000_000, n.Down) {
		c.t.Fatal("a node does not stop")
	}
}

// end brings the nodes into one of accidentStates. Stopped one after the other, the first replica
// lacks the last records.
func (c *accidentCluster) end(state string) {
	for i, n := range c.w.Nodes() {
		switch state {
		case "killed":
			n.Kill()
		case "stopped":
			c.stop(n)
			if i == 0 {
				c.runFor(3 * time.Second)
				c.write(3)
			}
		}
	}
}

func (c *accidentCluster) startAll() {
	for _, n := range c.w.Nodes() {
		n.Release()
	}
}

// valuesOnDisks returns the acknowledged values that are in an intact batch of any replica.
func (c *accidentCluster) valuesOnDisks() (values []string) {
	for _, n := range c.w.Nodes() {
		for _, file := range (accidentRow{patterns: "t-0/*.log"}).paths(n) {
			data, _ := n.Disk().Cached(file)
			for b, err := range record.Batches(data) {
				if err == nil && record.Check(b) == nil {
					values = append(values, valuesOf(b)...)
				}
			}
		}
	}
	return slices.DeleteFunc(values, func(v string) bool { return !slices.Contains(c.acknowledged, v) })
}

func valuesOf(b record.Batch) (values []string) {
	for r := range wholebatch.Records(b, record.NewCompressor(), 0) {
		values = append(values, string(r.Value))
	}
	return values
}

// read returns what a consumer gets from the leader. ok is false if it does not reach the end.
func (c *accidentCluster) read() (values []string, ok bool) {
	leader := int(c.partition().Leader) - 1
	for next := int64(0); leader >= 0; {
		resp, _ := c.send(leader, c.fetchRequest(leader, 13, next, -1, 0)).(*kmsg.FetchResponse)
		if resp == nil {
			break
		}
		p := resp.Topics[0].Partitions[0]
		end := next
		for b, err := range record.Batches(p.RecordBatches) {
			if err != nil || record.Check(b) != nil {
				return values, false
			}
			values, end = append(values, valuesOf(b)...), b.NextOffset()
		}
		if end <= next {
			return values, p.ErrorCode == 0 && next == p.HighWatermark
		}
		next = end
	}
	return values, false
}

// restartAndCheck starts the nodes and follows their advice, if that is no more than allowed. Then
// all replicas must be in sync, take records, and have the expected ones.
func (c *accidentCluster) restartAndCheck(expected []string, allowed remedy) (wrong string) {
	c.advice, c.lastError = env.NoAction, ""
	restart := len(c.acknowledged)
	c.startAll()
	isWhole := false
	for round := 0; round < 30 && !isWhole; round++ {
		c.runFor(5 * time.Second)
		if strings.Contains(c.lastError, "odradek cluster recover") {
			c.advice = env.RecoverCluster
		}
		switch {
		case c.w.Crash() != nil:
			return c.w.Crash().Error()
		case strings.Contains(c.lastError, "Restore the file, or delete it") && allowed == recoverCluster:
			for _, n := range c.w.Nodes() {
				c.deleteFiles(n, "meta.properties")
			}
			c.lastError = ""
			c.startAll()
		case c.advice == env.RecoverCluster && allowed == recoverCluster:
			c.recoverCluster()
			allowed = nothing
		case c.advice == env.ElectLongestLogs && allowed >= electLeaders && c.w.AllUp():
			c.send(0, &kmsg.ElectLeadersRequest{Version: 2, ElectionType: 1, TimeoutMillis: 30_000})
			c.advice, allowed = env.NoAction, nothing
		}
		c.write(1) // damage in the last batch is found only when another one follows
		_, isReadable := c.read()
		isWhole = isReadable && len(c.partition().ISR) == 3
	}
	if !isWhole {
		return fmt.Sprintf("the partition does not come back: %+v, advice %d, last error %q",
			c.partition(), c.advice, c.lastError)
	}
	before := len(c.acknowledged)
	c.write(1)
	values, _ := c.read()
	missing := slices.DeleteFunc(slices.Concat(expected, c.acknowledged[restart:]), func(v string) bool {
		return slices.Contains(values, v)
	})
	slices.Sort(missing)
	if len(missing) > 0 || len(c.acknowledged) == before {
		return fmt.Sprintf("takes records: %v; lost: %q", len(c.acknowledged) > before, slices.Compact(missing))
	}
	return ""
}

// recoverCluster follows "Rebuild the quorum" in docs/operate/recovery.md, with the first node as the voter.
func (c *accidentCluster) recoverCluster() {
	c.end("killed")
	req := recovery.Request{Nonce: 1, AdoptTopics: true}
	for _, node := range []int{1, 2} {
		c.runTool(node, func(t *env.Task, b *config.Broker) error {
			survey, err := recovery.Read(t, b)
			req.Others = append(req.Others, survey)
			return err
		})
	}
	c.runTool(0, func(t *env.Task, b *config.Broker) (err error) {
		req.Config = b
		req.Own, err = recovery.Read(t, b)
		if err != nil {
			return err
		}
		plan, err := recovery.Decide(req)
		if err == nil {
			_, err = recovery.Apply(t, b, plan, c.w.Rand)
		}
		return err
	})
	for _, node := range []int{1, 2} {
		c.runTool(node, func(t *env.Task, b *config.Broker) error {
			_, err := recovery.Join(t, b)
			return err
		})
	}
	c.startAll()
}

// runTool runs a step of "odradek cluster recover" on a stopped node.
func (c *accidentCluster) runTool(node int, step func(*env.Task, *config.Broker) error) {
	b, _, err := config.Load(cluster.Params{Brokers: 3, Shards: []int{1, 2, 3}}.IdentitySettings(node), nil)
	n := c.w.Nodes()[node]
	if err == nil {
		n.RunTool(recovery.NewJob(func(t *env.Task) error { err = step(t, b); return nil }))
		c.w.Run(c.w.Now()+time.Minute, 1_000_000, n.Down)
	}
	if err != nil {
		c.t.Fatalf("recover on node %d: %v", node+1, err)
	}
}
