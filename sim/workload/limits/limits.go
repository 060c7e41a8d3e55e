package limits

import (
	"bytes"
	"fmt"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
	"odradek/node/wire"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

const (
	prefix     = "limited-"
	fullTopic  = prefix + "full" // has two partitions
	valueBytes = 400

	reportDelay = 3 * time.Second // after which all shards know of an append
	maxProbes   = 3               // that may be accepted at the limit, each after reportDelay
	timeout     = 60 * time.Second
)

// Results of produce, beside error codes.
const (
	accepted   = 0
	noResponse = -2
)

// Phases returns what the clients do in a run. A long run has none: shards report sizes each second.
func Phases(e *client.Env) client.Phases {
	if e.Params.IsLong() {
		return client.Phases{}
	}
	l := &limits{Env: e, client: e.NewClient("limits"), requested: 2}
	l.maxBytes = e.Params.Limits.Records * valueBytes * int(e.Conditions.Cluster.Replicas)
	return client.Phases{Setup: l.setUp, Start: l.start, CheckStable: l.check}
}

// limits is the state of the workload.
type limits struct {
	*client.Env
	client     *client.Client
	partitions []kafka.Partition // of fullTopic
	maxBytes   int

	records      int      // that were sent
	sentBytes    int      // of those that were not refused
	ackedBytes   [2]int   // by partition
	refused      [][]byte // keys
	requested    int      // partitions that may exist
	hasAnyReport bool     // of an error; later checks would only repeat it
}

func (l *limits) fail(format string, args ...any) {
	if !l.hasAnyReport {
		l.hasAnyReport = true
		l.ReportError("limits: "+format, args...)
	}
}

// keepingConfigs returns those of a topic that takes tombstones, and never shrinks.
func keepingConfigs(e *client.Env) []string {
	k := e.Params
	k.Retention, k.Expiry.LogBytes, k.Formats = 0, 0, workload.FormatParams{}
	const never = "1000000000000000"
	return append(k.TopicConfigs(e.Conditions.Cluster), "compression.type", "producer",
		"cleanup.policy", "compact,delete", "retention.ms", "-1", "retention.bytes", "-1",
		"min.compaction.lag.ms", never, "max.compaction.lag.ms", never)
}

func (l *limits) setUp() error {
	isDone := l.RunScript(client.SetupTimeout, func(s *client.Script) {
		l.partitions = l.CreateTopicWith(s, fullTopic, 2, keepingConfigs(l.Env))
		for {
			resp, err := s.Call(l.client, l.RandomNode(), l.limitRequest(false))
			if err == nil && wire.ErrorCode(resp) == 0 {
				return
			}
			s.SleepFor(client.RetryAfter)
		}
	})
	return client.ErrorUnless(isDone, "the limits of a topic prefix could not be set")
}

func (l *limits) limitRequest(remove bool) kmsg.Request {
	return &kmsg.AlterClientQuotasRequest{Version: 1, Entries: []kmsg.AlterClientQuotasRequestEntry{{
		Entity: []kmsg.AlterClientQuotasRequestEntryEntity{{Type: wire.TopicPrefixEntity, Name: new(prefix)}},
		Ops: []kmsg.AlterClientQuotasRequestEntryOp{
			{Key: wire.MaxPartitions, Value: float64(l.Params.Limits.Partitions), Remove: remove},
			{Key: wire.MaxStoredBytes, Value: float64(l.maxBytes), Remove: remove},
		},
	}}}
}

// start starts a producer that reaches the limit in some runs, and a client that creates topics.
func (l *limits) start() {
	pause := l.Params.Length / time.Duration(l.Params.Limits.Records)
	l.StartScript(func(s *client.Script) {
		for !l.Stopped {
			l.produce(l.partitions[l.World.Rand.IntN(2)], false, func(node int, req kmsg.Request) kmsg.Response {
				resp, _ := s.Call(l.client, node, req)
				return resp
			})
			s.SleepBetween(time.Microsecond, 2*pause)
		}
	})
	l.StartScript(func(s *client.Script) {
		for n := 0; n < 3 && !l.Stopped; n++ {
			s.SleepBetween(time.Microsecond, l.Params.Length/2)
			l.createTopics(s, n)
		}
	})
}

// createTopics requests two topics with one partition each.
func (l *limits) createTopics(s *client.Script, n int) {
	req := l.creation(fmt.Sprint(prefix, 2*n), fmt.Sprint(prefix, 2*n+1))
	resp, err := s.Call(l.client, l.RandomNode(), req)
	l.requested += len(req.Topics)
	if err != nil {
		return
	}
	for _, t := range resp.(*kmsg.CreateTopicsResponse).Topics {
		if t.ErrorCode != kerr.PolicyViolation.Code {
			continue
		}
		l.requested--
		if l.requested < l.Params.Limits.Partitions {
			l.fail("topic %s is refused, although at most %d of %d partitions exist",
				t.Topic, l.requested, l.Params.Limits.Partitions)
		}
	}
	l.checkPartitions()
}

func (l *limits) creation(names ...string) *kmsg.CreateTopicsRequest {
	req, configs := &kmsg.CreateTopicsRequest{Version: 7, TimeoutMillis: 1000}, keepingConfigs(l.Env)
	for _, name := range names {
		t := kmsg.CreateTopicsRequestTopic{
			Topic: name, NumPartitions: 1, ReplicationFactor: l.Conditions.Cluster.Replicas,
		}
		for i := 0; i < len(configs); i += 2 {
			t.Configs = append(t.Configs, kmsg.CreateTopicsRequestTopicConfig{Name: configs[i], Value: &configs[i+1]})
		}
		req.Topics = append(req.Topics, t)
	}
	return req
}

// checkPartitions counts the partitions in the newest metadata.
func (l *limits) checkPartitions() {
	im, count := l.World.NewestImage(), 0
	if im == nil {
		return
	}
	for t := range im.Topics() {
		if strings.HasPrefix(t.Name, prefix) {
			count += len(t.Partitions)
		}
	}
	if count > l.Params.Limits.Partitions {
		l.fail("the prefix has %d partitions, and a limit of %d", count, l.Params.Limits.Partitions)
	}
}

// produce sends a record or a tombstone to the leader of a partition, and returns the error code. call returns nil if
// there is no response.
func (l *limits) produce(to kafka.Partition, isTombstone bool, call func(int, kmsg.Request) kmsg.Response) int16 {
	p := l.NewestPartition(to)
	if p == nil || p.Leader < 0 {
		return noResponse
	}
	l.records++
	r := record.Record{Timestamp: l.WallClock(), Key: fmt.Appendf(nil, "limited key %d.", l.records)}
	if !isTombstone {
		r.Value = make([]byte, valueBytes)
	}
	req, batch := l.RecordFor(to.TopicID, to.Index), kafka.BuildBatch(record.NewBuilder(nil), []record.Record{r})
	req.Topics[0].Partitions[0].Records = batch
	l.sentBytes += len(batch)
	resp, ok := call(kafka.NodeIndex(p.Leader, 0), req).(*kmsg.ProduceResponse)
	if !ok {
		return noResponse
	}
	code := resp.Topics[0].Partitions[0].ErrorCode
	switch code {
	case accepted:
		l.ackedBytes[to.Index] += len(batch)
	case kerr.PolicyViolation.Code:
		l.sentBytes, l.refused = l.sentBytes-len(batch), append(l.refused, r.Key)
		if most := l.sentBytes * len(l.Nodes); most < l.maxBytes {
			l.fail("a record is refused, although at most %d of %d bytes are stored", most, l.maxBytes)
		}
	}
	return code
}

// check fills the prefix, and empties it.
func (l *limits) check() error {
	l.checkPartitions()
	l.Eventually(timeout, l.fill)
	for _, p := range []kafka.Partition{l.partitions[1], l.partitions[0]} {
		l.checkFull(p)
	}
	l.checkRefusedRecords()
	if l.OneIn(2) {
		l.checkRoomAfterDeleteRecords()
	} else {
		l.checkRoomAfterDeletion()
	}
	l.eventuallySucceeds("the removal of the limits", func() kmsg.Request { return l.limitRequest(true) })
	return nil
}

// fill writes to the first partition until the prefix has certainly reached its limit. It returns why it has not.
func (l *limits) fill() string {
	for l.leastStored() < l.maxBytes {
		switch code := l.produce(l.partitions[0], false, l.client.Call); code {
		case accepted:
		case kerr.PolicyViolation.Code: // records without acknowledgement count, too
			return ""
		default:
			return fmt.Sprintf("limits: a record below the limit gets error %d", code)
		}
	}
	return ""
}

// leastStored returns the lower bound of the stored bytes.
func (l *limits) leastStored() (sum int) {
	for i, at := range l.partitions {
		if p := l.NewestPartition(at); p != nil {
			sum += l.ackedBytes[i] * len(p.ISR)
		}
	}
	return sum
}

// checkFull checks that a partition refuses records, and takes a tombstone.
func (l *limits) checkFull(p kafka.Partition) {
	probes := 0
	l.Eventually(timeout, func() string {
		code := l.produce(p, false, l.client.Call)
		if code == accepted {
			probes++
			l.World.RunFor(reportDelay)
		}
		if code == kerr.PolicyViolation.Code || probes > maxProbes {
			return ""
		}
		return fmt.Sprintf("limits: a record above the limit gets error %d", code)
	})
	if probes > maxProbes {
		l.fail("%s-%d takes records, although at least %d of %d bytes are stored",
			p.Topic, p.Index, l.leastStored(), l.maxBytes)
	}
	l.Eventually(timeout, func() string {
		if code := l.produce(p, true, l.client.Call); code != accepted {
			return fmt.Sprintf("limits: a tombstone above the limit gets error %d", code)
		}
		return ""
	})
}

// checkRefusedRecords looks for refused records in the files of all replicas.
func (l *limits) checkRefusedRecords() {
	for _, at := range l.partitions {
		p := l.NewestPartition(at)
		for i := 0; p != nil && i < len(p.Replicas); i++ {
			l.EachReplicaFile(at, p, p.Replicas[i], func(file string, data []byte) {
				for _, key := range l.refused {
					if bytes.Contains(data, key) {
						l.fail("%s of broker %d has the refused record %q", file, p.Replicas[i], key)
					}
				}
			})
		}
	}
}

// checkRoomAfterDeletion replaces the full topic by another one, which must take a record.
func (l *limits) checkRoomAfterDeletion() {
	const next = prefix + "next"
	l.eventuallySucceeds("the deletion of the full topic", func() kmsg.Request {
		return &kmsg.DeleteTopicsRequest{Version: 5, TopicNames: []string{fullTopic}, TimeoutMillis: 1000}
	})
	l.eventuallySucceeds("a topic after a deletion", func() kmsg.Request { return l.creation(next) })
	l.Eventually(timeout, func() string {
		im := l.World.NewestImage()
		if im == nil || im.Topic(next) == nil {
			return "limits: the new topic does not exist"
		}
		return l.describeLackOfRoom(kafka.Partition{Topic: next, TopicID: im.Topic(next).ID})
	})
}

// checkRoomAfterDeleteRecords deletes all records. Then a partition must take one.
func (l *limits) checkRoomAfterDeleteRecords() {
	for _, at := range l.partitions {
		l.Eventually(timeout, func() string {
			p, req := l.NewestPartition(at), kafka.DeleteRecordsRequest(at, -1, 1000)
			if p == nil || p.Leader < 0 || !kafka.IsSuccess(l.client.Call(kafka.NodeIndex(p.Leader, 0), req)) {
				return "limits: records above the limit cannot be deleted"
			}
			return ""
		})
	}
	l.Eventually(timeout, func() string { return l.describeLackOfRoom(l.partitions[0]) })
}

// describeLackOfRoom produces a record, and returns "" if it is accepted.
func (l *limits) describeLackOfRoom(p kafka.Partition) string {
	if code := l.produce(p, false, l.client.Call); code != accepted {
		return fmt.Sprintf("limits: a record gets error %d after all others were deleted", code)
	}
	return ""
}

// eventuallySucceeds repeats a change until it has taken effect.
func (l *limits) eventuallySucceeds(subject string, request func() kmsg.Request) {
	l.Eventually(timeout, func() string {
		resp := l.client.Call(l.RandomNode(), request())
		if resp == nil {
			return "limits: " + subject + " gets no response"
		}
		switch code := wire.ErrorCode(resp); code {
		case 0, kerr.TopicAlreadyExists.Code, kerr.UnknownTopicOrPartition.Code: // after an attempt without response
			return ""
		default:
			return fmt.Sprintf("limits: %s gets error %d", subject, code)
		}
	})
}
