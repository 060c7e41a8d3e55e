package main

import (
	"bufio"
	"net"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/internal/frames"
	"odradek/node/record"
	"odradek/node/wire"
)

// baselinePartitions is the number of partitions of every topic.
const baselinePartitions = 6

// serve answers the requests of one connection until it is closed or a request is invalid.
func (b *baselineLog) serve(c net.Conn) {
	defer c.Close()
	in, parser := bufio.NewReaderSize(c, 64<<10), wire.NewParser(wire.DefaultLimits)
	for frame := []byte(nil); ; {
		var err error
		frame, err = frames.Read(in, frame, baselineFileSize)
		if err != nil {
			return
		}
		req, err := parser.Parse(frame)
		if err != nil {
			return
		}
		response := wire.AppendResponse(nil, req.CorrelationID, b.respond(req.Body))
		p, ok := req.Body.(*kmsg.ProduceRequest)
		if !ok {
			_, err = c.Write(response)
		} else if err = record.Check(p.Topics[0].Partitions[0].Records); err == nil {
			b.enqueue(c, p.Topics[0].Partitions[0].Records, response)
		}
		if err != nil {
			return
		}
	}
}

func (b *baselineLog) respond(req kmsg.Request) kmsg.Response {
	switch r := req.(type) {
	case *kmsg.ProduceRequest:
		return produceResponse(r)
	case *kmsg.MetadataRequest:
		return b.metadata(r)
	}
	switch resp := req.ResponseKind().(type) {
	case *kmsg.ApiVersionsResponse:
		for _, v := range wire.ListedAPIs(wire.OnBroker) {
			resp.ApiKeys = append(resp.ApiKeys,
				kmsg.ApiVersionsResponseApiKey{ApiKey: int16(v.Key), MinVersion: v.Min, MaxVersion: v.Max})
		}
		return resp
	case *kmsg.CreateTopicsResponse:
		for _, t := range req.(*kmsg.CreateTopicsRequest).Topics {
			resp.Topics = append(resp.Topics, kmsg.CreateTopicsResponseTopic{Topic: t.Topic})
		}
		return resp
	default:
		return resp
	}
}

func produceResponse(req *kmsg.ProduceRequest) *kmsg.ProduceResponse {
	resp := req.ResponseKind().(*kmsg.ProduceResponse)
	t := kmsg.NewProduceResponseTopic()
	t.Topic = req.Topics[0].Topic
	p := kmsg.NewProduceResponseTopicPartition()
	p.Partition = req.Topics[0].Partitions[0].Partition
	t.Partitions = []kmsg.ProduceResponseTopicPartition{p}
	resp.Topics = []kmsg.ProduceResponseTopic{t}
	return resp
}

func (b *baselineLog) metadata(req *kmsg.MetadataRequest) *kmsg.MetadataResponse {
	resp := req.ResponseKind().(*kmsg.MetadataResponse)
	addr := b.Addr().(*net.TCPAddr)
	resp.ControllerID = 0
	resp.Brokers = []kmsg.MetadataResponseBroker{{Host: addr.IP.String(), Port: int32(addr.Port)}}
	for _, requested := range req.Topics {
		t := kmsg.NewMetadataResponseTopic()
		t.Topic = requested.Topic
		for i := range int32(baselinePartitions) {
			t.Partitions = append(t.Partitions, kmsg.MetadataResponseTopicPartition{Partition: i})
		}
		resp.Topics = append(resp.Topics, t)
	}
	return resp
}
