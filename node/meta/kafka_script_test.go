package meta

import (
	"errors"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/conformance"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/wire"
)

// scriptServer answers golden scripts with a controller and its image.
type scriptServer struct {
	image      *Image
	controller *Controller
	t          testing.TB
}

func newScriptServer(t testing.TB, props map[string]string) *scriptServer {
	im := NewImage()
	im.ClusterID = "c"
	var static []config.Setting
	for _, from := range []map[string]string{conformance.Properties(), props} {
		for _, key := range slices.Sorted(maps.Keys(from)) {
			static = append(static, config.Setting{Key: key, Value: from[key]})
		}
	}
	settings, _, err := config.Load(static, nil)
	if err != nil {
		t.Fatal(err)
	}
	s := &scriptServer{im, NewController(im, settings, env.RandStream(1, 1, "controller")), t}
	s.replay(BootstrapRecords(1))
	reg := registrationRequest(1, dirA)
	reg.ClusterID = "c"
	records, resp := s.controller.RegisterStandalone(reg, im.Version()+1)
	if resp.ErrorCode != 0 {
		t.Fatal(kerr.ErrorForCode(resp.ErrorCode))
	}
	s.replay(records)
	return s
}

// replay encodes, decodes and applies records.
func (s *scriptServer) replay(records []Record) {
	for _, r := range records {
		read, err := Decode(Encode(nil, r))
		if err != nil {
			s.t.Fatal(err)
		}
		replay(s.t, s.image, read)
	}
}

func (s *scriptServer) Dial() (conformance.Conn, error) { return s, nil }
func (s *scriptServer) Close()                          {}

func (s *scriptServer) RoundTrip(frame []byte, _ bool) (reply []byte, closed bool, err error) {
	req, err := wire.ParseRequest(frame, wire.DefaultLimits)
	if err != nil {
		return nil, true, nil
	}
	resp := s.handle(req.Body)
	if resp == nil {
		return nil, false, errors.New("no such API here")
	}
	return wire.AppendResponse(nil, req.CorrelationID, resp)[4:], false, nil
}

func (s *scriptServer) handle(body kmsg.Request) kmsg.Response {
	var records []Record
	var resp kmsg.Response
	switch r := body.(type) {
	case *kmsg.CreateTopicsRequest:
		records, resp = asResponse(s.controller.CreateTopics(r))
	case *kmsg.DeleteTopicsRequest:
		records, resp = asResponse(s.controller.DeleteTopics(r))
	case *kmsg.CreatePartitionsRequest:
		records, resp = asResponse(s.controller.CreatePartitions(r))
	case *kmsg.IncrementalAlterConfigsRequest:
		records, resp = asResponse(s.controller.IncrementalAlterConfigs(r))
	case *kmsg.AlterConfigsRequest:
		records, resp = asResponse(s.controller.AlterConfigs(r))
	case *kmsg.MetadataRequest:
		resp = s.metadata(r)
	case *kmsg.DescribeConfigsRequest:
		resp = s.describe(r)
	}
	s.replay(records)
	return resp
}

// asResponse returns the results of a decision, with the response as a kmsg.Response.
func asResponse[R kmsg.Response](records []Record, resp R) ([]Record, kmsg.Response) {
	return records, resp
}

// metadata answers a request for the named topics from the image.
func (s *scriptServer) metadata(req *kmsg.MetadataRequest) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.MetadataResponse)
	resp.ClusterID, resp.ControllerID = &s.image.ClusterID, 1
	b := kmsg.NewMetadataResponseBroker()
	b.NodeID, b.Host, b.Port = 1, "h", 1
	resp.Brokers = append(resp.Brokers, b)
	for i := range req.Topics {
		t := kmsg.NewMetadataResponseTopic()
		t.Topic, t.Partitions = req.Topics[i].Topic, []kmsg.MetadataResponseTopicPartition{}
		topic := s.image.Topic(*t.Topic)
		if topic == nil {
			t.ErrorCode = kerr.UnknownTopicOrPartition.Code
			resp.Topics = append(resp.Topics, t)
			continue
		}
		t.TopicID = topic.ID
		for j := range topic.Partitions {
			p := kmsg.NewMetadataResponseTopicPartition()
			from := &topic.Partitions[j]
			p.Partition, p.Leader, p.LeaderEpoch = from.Index, from.Leader, from.LeaderEpoch
			p.Replicas, p.ISR, p.OfflineReplicas = from.Replicas, from.ISR, []int32{}
			t.Partitions = append(t.Partitions, p)
		}
		resp.Topics = append(resp.Topics, t)
	}
	return resp
}

func TestDecisionsAreThoseOfKafka(t *testing.T) {
	var paths []string
	for _, glob := range []string{
		"createtopics/*.txt", "deletetopics/*.txt", "createpartitions/*.txt", "incrementalalterconfigs/*.txt",
	} {
		found, err := filepath.Glob(filepath.Join("../../conformance/testdata", glob))
		if err != nil || len(found) == 0 {
			t.Fatalf("%s: %v, %v", glob, found, err)
		}
		paths = append(paths, found...)
	}
	for _, path := range append(paths, "testdata/alterconfigs.txt") {
		if strings.HasSuffix(path, "timeouts.txt") || strings.HasSuffix(path, "loggers.txt") {
			continue // the broker handles timeouts and log levels
		}
		t.Run(filepath.Base(filepath.Dir(path))+"/"+filepath.Base(path), func(t *testing.T) {
			script, err := conformance.Load(path)
			if err != nil {
				t.Fatal(err)
			}
			diff, err := conformance.Play(script, newScriptServer(t, script.Config))
			if err != nil {
				t.Error(err)
			}
			if diff != "" {
				t.Error(diff)
			}
		})
	}
}
