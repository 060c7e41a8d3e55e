package group

import (
	"encoding/binary"
	"errors"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/conformance"
)

// scriptServer answers golden scripts with one coordinator. Its clock advances while a
// client waits for a response, and between two attempts of the same request.
type scriptServer struct{ *harness }

type scriptConn struct {
	server  scriptServer
	pending []scriptRequest
}

// scriptRequest is a request whose response has not been received.
type scriptRequest struct {
	token  Token
	header []byte // of the response
}

func (s scriptServer) Dial() (conformance.Conn, error) { return &scriptConn{server: s}, nil }
func (s scriptServer) Pause()                          { s.advance(50 * time.Millisecond) }
func (c *scriptConn) Close()                           {}

// A cluster of one: what ends begins again with what is in its log.
func (s scriptServer) Node(int) conformance.Transport { return s }
func (s scriptServer) Stop(int) error                 { return nil }
func (s scriptServer) Kill(int) error                 { return nil }
func (s scriptServer) Start(int) error                { s.loadCoordinator(); return nil }

func (c *scriptConn) RoundTrip(frame []byte, wantReply bool) ([]byte, bool, error) {
	req, client, head, err := parseFrame(frame)
	if err != nil {
		return nil, false, err
	}
	c.pending = append(c.pending, scriptRequest{c.server.handle(req, client), head})
	if !wantReply {
		return nil, false, nil
	}
	return c.Receive()
}

func (c *scriptConn) Receive() (reply []byte, closed bool, err error) {
	first := c.pending[0]
	c.pending = c.pending[1:]
	for range 10_000 {
		if resp := c.server.responses[first.token]; resp != nil {
			return resp.AppendTo(first.header), false, nil
		}
		c.server.advance(10 * time.Millisecond)
	}
	return nil, false, errors.New("no response")
}

func parseFrame(frame []byte) (req kmsg.Request, client string, head []byte, err error) {
	req = kmsg.RequestForKey(int16(binary.BigEndian.Uint16(frame)))
	req.SetVersion(int16(binary.BigEndian.Uint16(frame[2:])))
	head = append(head, frame[4:8]...)
	end := 10 + int(binary.BigEndian.Uint16(frame[8:]))
	client, frame = string(frame[10:end]), frame[end:]
	if req.IsFlexible() {
		frame, head = frame[1:], append(head, 0)
	}
	return req, client, head, req.ReadFrom(frame)
}

// handle answers a request; those that are not for a coordinator have simple answers here.
func (s scriptServer) handle(req kmsg.Request, client string) Token {
	var resp kmsg.Response
	switch req := req.(type) {
	case *kmsg.FindCoordinatorRequest:
		resp = findCoordinator(req)
	case *kmsg.CreateTopicsRequest:
		resp = s.createTopics(req)
	case *kmsg.DeleteTopicsRequest:
		resp = s.deleteTopics(req)
	case *kmsg.MetadataRequest:
		resp = s.metadata(req)
	case *kmsg.CreatePartitionsRequest:
		resp = s.createPartitions(req)
	case *kmsg.InitProducerIDRequest:
		resp = &kmsg.InitProducerIDResponse{Version: req.Version, ProducerID: int64(s.lastToken)}
	case *kmsg.AddOffsetsToTxnRequest:
		resp = req.ResponseKind()
	case *kmsg.EndTxnRequest:
		s.endTxn(req.ProducerID, req.Commit)
		resp = &kmsg.EndTxnResponse{
			Version: req.Version, ProducerID: req.ProducerID, ProducerEpoch: req.ProducerEpoch + 1,
		}
	}
	s.lastToken++
	if resp != nil {
		s.responses[s.lastToken] = resp
		return s.lastToken
	}
	token := s.lastToken
	s.step(func(outcome *Outcome) {
		s.c.Handle(s.now, token, Caller{ClientID: client, Host: "/127.0.0.1"}, req, outcome)
	})
	return token
}

func findCoordinator(req *kmsg.FindCoordinatorRequest) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.FindCoordinatorResponse)
	for _, key := range req.CoordinatorKeys {
		none := ""
		resp.Coordinators = append(resp.Coordinators, kmsg.FindCoordinatorResponseCoordinator{
			Key: key, NodeID: 1, Host: "h", Port: 1, ErrorMessage: &none})
	}
	return resp
}

func (s scriptServer) createTopics(req *kmsg.CreateTopicsRequest) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.CreateTopicsResponse)
	for _, t := range req.Topics {
		id := s.createTopic(t.Topic, t.NumPartitions)
		resp.Topics = append(resp.Topics, kmsg.CreateTopicsResponseTopic{Topic: t.Topic, TopicID: id,
			NumPartitions: t.NumPartitions, ReplicationFactor: t.ReplicationFactor})
	}
	return resp
}

func (s scriptServer) deleteTopics(req *kmsg.DeleteTopicsRequest) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.DeleteTopicsResponse)
	for _, t := range req.Topics {
		resp.Topics = append(resp.Topics,
			kmsg.DeleteTopicsResponseTopic{Topic: t.Topic, TopicID: s.topics[*t.Topic].id})
		delete(s.topics, *t.Topic)
	}
	s.notifyTopicsChanged()
	return resp
}

func (s scriptServer) createPartitions(req *kmsg.CreatePartitionsRequest) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.CreatePartitionsResponse)
	for _, t := range req.Topics {
		one := s.topics[t.Topic]
		one.partitions = t.Count
		s.topics[t.Topic] = one
		resp.Topics = append(resp.Topics, kmsg.CreatePartitionsResponseTopic{Topic: t.Topic})
	}
	s.notifyTopicsChanged()
	return resp
}

func (s scriptServer) metadata(req *kmsg.MetadataRequest) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.MetadataResponse)
	cluster := "c"
	resp.ClusterID, resp.ControllerID = &cluster, 1
	resp.Brokers = []kmsg.MetadataResponseBroker{{NodeID: 1, Host: "h", Port: 1}}
	for _, t := range req.Topics {
		one := s.topics[*t.Topic]
		row := kmsg.NewMetadataResponseTopic()
		row.Topic, row.TopicID = t.Topic, one.id
		for p := range one.partitions {
			part := kmsg.NewMetadataResponseTopicPartition()
			part.Partition, part.Leader, part.LeaderEpoch = p, 1, 0
			part.Replicas, part.ISR, part.OfflineReplicas = []int32{1}, []int32{1}, []int32{}
			row.Partitions = append(row.Partitions, part)
		}
		resp.Topics = append(resp.Topics, row)
	}
	return resp
}

// applyProperties sets the group settings of a script.
func (h *harness) applyProperties(props map[string]string) {
	number := func(key string, to func(n int)) {
		if text, ok := props[key]; ok {
			n, err := strconv.Atoi(text)
			if err != nil {
				h.t.Fatal(err)
			}
			to(n)
		}
	}
	length := func(d *time.Duration) func(int) {
		return func(n int) { *d = time.Duration(n) * time.Millisecond }
	}
	h.config.InitialRebalanceDelay = 3 * time.Second
	number("group.initial.rebalance.delay.ms", length(&h.config.InitialRebalanceDelay))
	number("group.min.session.timeout.ms", length(&h.config.MinSessionTimeout))
	number("group.max.session.timeout.ms", length(&h.config.MaxSessionTimeout))
	number("group.consumer.heartbeat.interval.ms", length(&h.timing.HeartbeatInterval))
	number("group.consumer.session.timeout.ms", length(&h.timing.SessionTimeout))
	number("group.consumer.max.size", func(n int) { h.config.ConsumerMaxSize = n })
	if policy, ok := props["group.consumer.migration.policy"]; ok {
		h.config.MigrationPolicy = policy
	}
	h.config.ClassicOnly = props["group.coordinator.rebalance.protocols"] == "classic"
	number("group.max.size", func(n int) { h.config.ClassicMaxSize = n })
	number("message.max.bytes", func(n int) { h.config.MaxBatchBytes = n })
	number("offset.metadata.max.bytes", func(n int) { h.config.MaxMetadataBytes = n })
}

func TestResponsesAreThoseOfKafka(t *testing.T) {
	for _, pattern := range []string{
		"joingroup/*", "syncgroup/*", "heartbeat/*", "leavegroup/*", "offsetcommit/*", "offsetfetch/*",
		"offsetdelete/*", "listgroups/*", "describegroups/*", "deletegroups/*", "consumergroupheartbeat/*",
		"consumergroupdescribe/*",
		"transactions/offsets_delete", "transactions/offsets_members",
	} {
		paths, err := filepath.Glob(filepath.Join("../../conformance/testdata", pattern+".txt"))
		if err != nil || len(paths) == 0 {
			t.Fatalf("%d scripts %s: %v", len(paths), pattern, err)
		}
		for _, path := range paths {
			t.Run(filepath.Base(filepath.Dir(path))+"/"+filepath.Base(path), func(t *testing.T) { playScript(t, path) })
		}
	}
}

// playScript compares the group coordinator with responses recorded from Kafka.
func playScript(t *testing.T, path string) {
	script, err := conformance.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	h := newHarness(t)
	h.applyProperties(script.Config)
	diff, err := conformance.Play(script, scriptServer{h})
	if err != nil {
		t.Error(err)
	}
	if diff != "" {
		t.Error(diff)
	}
}
