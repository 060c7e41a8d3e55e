package quotas

import (
	"fmt"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/node/record"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// Work beside a request counts against a quota of its client (docs/operate/quotas.md). Each kind of work gets a user
// whose quota pays for the documented amount in workTime. Afterwards a request of this user must wait, on any
// connection. Without the work it would wait one window at most.

const (
	workTime = 12 * time.Second
	workWait = 2500 * time.Millisecond // for a response that must not come

	longBatchBytes  = 100 * shortBatchBytes // decompressed; more than a node reads in the step of a request
	shortBatchBytes = 24_000                // producer_byte_rate must be a whole number
	metadataBytes   = 1000                  // of an offset
)

// work is something that a client can make a broker do, in a topic of its own.
type work struct {
	name    string
	key     string  // of the quota
	amount  float64 // in the unit of the quota, for one second
	configs string  // of the topic: names and values in turn

	prepare, run func(*workProbe, *client.Conn) bool // report whether they have succeeded; prepare may be nil
}

// percent returns the request_percentage that allows some work in each second.
func percent(d time.Duration) float64 { return 100 * d.Seconds() }

var works = []work{
	{name: "decompression", key: requestQuota, amount: percent(2 * longBatchBytes), run: (*workProbe).produceLong},
	{
		name: "compression", key: requestQuota, amount: percent(16 * longBatchBytes), configs: "compression.type lz4",
		run: (*workProbe).produceLong,
	},
	{
		name: "lookup", key: requestQuota, amount: percent(2 * longBatchBytes),
		prepare: (*workProbe).produceLong, run: (*workProbe).lookUp,
	},
	{
		name: "growth", key: produceQuota, amount: shortBatchBytes, configs: "compression.type uncompressed",
		run: (*workProbe).produceShort,
	},
	{
		name: "segment", key: requestQuota, amount: percent(2 * time.Millisecond), configs: "segment.ms 1",
		prepare: (*workProbe).produceShort, run: (*workProbe).produceShort,
	},
	{name: "metadata", key: requestQuota, amount: percent(100 * shortBatchBytes), run: (*workProbe).validateConfig},
	{
		name: "offset", key: requestQuota, amount: percent(100 * metadataBytes),
		prepare: (*workProbe).findCoordinator, run: (*workProbe).commit,
	},
	{
		name: "load", key: requestQuota, amount: percent(time.Millisecond),
		configs: "segment.ms 1 remote.storage.enable true local.retention.ms 1",
		prepare: (*workProbe).moveToStore, run: (*workProbe).fetchFirst,
	},
}

// workProbe is one kind of work in one run.
type workProbe struct {
	work
	quotaModel // with the node that does the work
	user       quotaEntity

	incarnation int
	since       time.Duration // when the work began
	timestamp   int64         // of the last record
}

// probeWork checks some kinds of work. It returns false if the outcome of a change of quotas is unknown.
func (m *quotaModel) probeWork() bool {
	if (m.Params.ACLs != workload.ACLParams{}) {
		return true
	}
	var probes []*workProbe
	var changes []quotaChange
	for _, w := range works {
		needsStore := strings.Contains(w.configs, "remote")
		if (needsStore && m.Params.IsTiered()) || (!needsStore && m.OneIn(4)) {
			p := &workProbe{work: w, user: quotaEntity{user: "work-" + w.name, clientID: "work"}}
			probes = append(probes, p)
			changes = append(changes, quotaChange{
				quotaKey{quotaEntity{user: p.user.user}, w.key}, w.amount / workTime.Seconds(),
			})
		}
	}
	if !m.change(changes) {
		return false
	}
	hasWorked := false
	for _, p := range probes {
		p.quotaModel = *m
		if p.do() {
			hasWorked = true
			m.World.After(usageSpread, p.expectWait)
		}
	}
	if hasWorked {
		m.World.RunFor(usageSpread + workWait)
	}
	for _, p := range probes {
		req := &kmsg.DeleteTopicsRequest{Version: 4, TimeoutMillis: 5000, TopicNames: []string{p.user.user}}
		m.Admin.Call(m.RandomNode(), req)
	}
	return true
}

// do creates the topic, and reports whether the user has certainly caused the work.
func (p *workProbe) do() bool {
	if !p.createTopic() {
		return false
	}
	if p.prepare != nil {
		other := client.NewConn(p.World, p.node, "work")
		defer other.Close()
		if !p.catchUp(other) || !p.prepare(p, other) {
			return false
		}
	}
	conn := p.connect(p.user)
	defer conn.Close()
	p.incarnation, p.since = p.node.Incarnation(), p.World.Now()
	return p.catchUp(conn) && p.run(p, conn)
}

// createTopic creates the topic, and chooses its leader.
func (p *workProbe) createTopic() bool {
	t := kmsg.CreateTopicsRequestTopic{
		Topic: p.user.user, NumPartitions: 1, ReplicationFactor: p.Conditions.Cluster.Replicas,
	}
	configs := strings.Fields("segment.bytes 1048576 segment.jitter.ms 0 retention.ms -1 " + p.configs)
	for i := 0; i < len(configs); i += 2 {
		t.Configs = append(t.Configs, kmsg.CreateTopicsRequestTopicConfig{Name: configs[i], Value: &configs[i+1]})
	}
	req := &kmsg.CreateTopicsRequest{Version: 7, TimeoutMillis: 5000, Topics: []kmsg.CreateTopicsRequestTopic{t}}
	resp, _ := p.Admin.Call(p.RandomNode(), req).(*kmsg.CreateTopicsResponse)
	if resp == nil || resp.Topics[0].ErrorCode != 0 {
		return false
	}
	p.partition, p.version = kafka.Partition{Topic: t.Topic, TopicID: resp.Topics[0].TopicID}, p.World.MetadataVersion()
	p.World.RunFor(100 * time.Millisecond) // the leader creates its log
	state := p.NewestPartition(p.partition)
	if state == nil || state.Leader < 1 || int(state.Leader) > len(p.Nodes) {
		return false
	}
	p.node = p.Nodes[state.Leader-1]
	return true
}

// expectWait sends a request of the user over a new connection.
func (p *workProbe) expectWait() {
	conn := p.connect(p.user)
	conn.Send(missingTopicRequest(), false, func(resp kmsg.Response, err error) {
		passed := p.World.Now() - p.since
		if err == nil && p.node.Incarnation() == p.incarnation && passed < workTime/2 {
			p.ReportError("quota-work: node %d serves a user %v after %s that its %s pays for in %v",
				p.node.Index(), passed, p.name, p.key, workTime)
		}
	})
	p.World.After(workWait, conn.Close)
}

func (p *workProbe) succeeds(conn *client.Conn, req kmsg.Request) bool {
	return kafka.IsSuccess(p.call(conn, req))
}

func (p *workProbe) produceLong(conn *client.Conn) bool { return p.produceZeros(conn, longBatchBytes) }
func (p *workProbe) produceShort(conn *client.Conn) bool {
	return p.produceZeros(conn, shortBatchBytes)
}

// produceZeros writes a small batch that has so many bytes when it is decompressed. Its last record is the latest.
func (p *workProbe) produceZeros(conn *client.Conn, bytes int) bool {
	p.World.RunFor(10 * time.Millisecond) // more than segment.ms
	records := make([]record.Record, bytes/shortBatchBytes)
	value := make([]byte, shortBatchBytes)
	p.timestamp = p.WallClock()
	for i := range records {
		records[i] = record.Record{Timestamp: p.timestamp - 1, Value: value}
	}
	records[len(records)-1].Timestamp = p.timestamp
	build := record.NewBuilder(record.NewCompressor())
	build.Codec = record.Zstd
	req := &kmsg.ProduceRequest{Version: 9, Acks: -1, TimeoutMillis: 5000}
	kafka.AddProducePartition(req, p.partition, kafka.BuildBatch(build, records))
	return p.succeeds(conn, req)
}

func (p *workProbe) lookUp(conn *client.Conn) bool {
	resp := p.call(conn, kafka.ListOffsetsRequest(p.partition, -1, p.timestamp))
	return kafka.IsSuccess(resp) && kafka.FirstOffsetResult(resp).Offset > 0
}

// validateConfig sends a large request for the controller.
func (p *workProbe) validateConfig(conn *client.Conn) bool {
	op := kafka.ConfigOp{Name: "cleanup.policy", Value: new("delete" + strings.Repeat(" ", shortBatchBytes))}
	return p.call(conn, &kmsg.IncrementalAlterConfigsRequest{
		ValidateOnly: true,
		Resources: []kmsg.IncrementalAlterConfigsRequestResource{
			{
				ResourceType: kmsg.ConfigResourceTypeTopic,
				ResourceName: p.partition.Topic,
				Configs:      []kafka.ConfigOp{op},
			},
		},
	}) != nil
}

// findCoordinator chooses the coordinator of the user's group, if the cluster has groups.
func (p *workProbe) findCoordinator(conn *client.Conn) bool {
	if im := p.World.NewestImage(); im == nil || im.Topic(meta.OffsetsTopic) == nil {
		return false
	}
	resp, _ := p.call(conn, &kmsg.FindCoordinatorRequest{CoordinatorKey: p.user.user}).(*kmsg.FindCoordinatorResponse)
	if resp == nil || resp.ErrorCode != 0 || int(resp.NodeID) > len(p.Nodes) {
		return false
	}
	p.node = p.Nodes[resp.NodeID-1]
	return true
}

func (p *workProbe) commit(conn *client.Conn) bool {
	offset := kmsg.OffsetCommitRequestTopicPartition{
		LeaderEpoch: -1,
		Metadata:    new(fmt.Sprintf("%*s", metadataBytes, "")),
	}
	return p.succeeds(conn, &kmsg.OffsetCommitRequest{
		Version: 7, Group: p.user.user, Generation: -1,
		Topics: []kmsg.OffsetCommitRequestTopic{
			{Topic: p.partition.Topic, Partitions: []kmsg.OffsetCommitRequestTopicPartition{offset}},
		},
	})
}

// moveToStore writes two segments, and waits until only the store has the first one.
func (p *workProbe) moveToStore(conn *client.Conn) bool {
	const earliestLocal = -4
	isWritten := p.produceShort(conn)
	isWritten = isWritten && p.produceShort(conn)
	for i := 0; i < 15 && isWritten; i++ {
		p.World.RunFor(200 * time.Millisecond)
		req := kafka.ListOffsetsRequest(p.partition, -1, earliestLocal)
		req.Version = 8
		if resp := p.call(conn, req); kafka.IsSuccess(resp) && kafka.FirstOffsetResult(resp).Offset > 0 {
			return true
		}
	}
	return false
}

// fetchFirst requests the first record. Its load goes on even if the quota ends the wait for it.
func (p *workProbe) fetchFirst(conn *client.Conn) bool {
	req := kafka.WaitingFetch(p.partition, 0)
	req.MaxWaitMillis = 100
	return p.succeeds(conn, req)
}
