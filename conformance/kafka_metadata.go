package conformance

import (
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// markerTopic is created and deleted to find out whether a broker has applied all changes
// before.
const markerTopic = "oracle-marker"

const (
	metadataTimeout    = 10 * time.Second
	markerPollInterval = 3 * time.Millisecond
)

// KafkaTCP is the transport to Kafka, whose controller responds to a change of metadata before
// the broker has applied it. The broker applies changes in order. So when it has shown the
// creation and then the deletion of a topic, it has applied all changes before.
type KafkaTCP struct {
	TCP
	Controller string // host:port of the controller's listener
}

// DialFrom implements HostDialer.
func (t KafkaTCP) DialFrom(host string, toController bool) (Conn, error) {
	if toController {
		return TCP{t.Controller}.dialFrom(host)
	}
	return t.dialFrom(host)
}

// WaitForMetadata implements MetadataWaiter.
func (t KafkaTCP) WaitForMetadata() error {
	c, err := t.Dial()
	if err != nil {
		return err
	}
	defer c.Close()
	if err := changeMarker([]Conn{c}, createMarkerRequest(), kerr.ErrorForCode(0)); err != nil {
		return err
	}
	return changeMarker([]Conn{c}, deleteMarkerRequest(), kerr.UnknownTopicOrPartition)
}

// changeMarker sends a change of the marker topic to the first broker, and waits until the topic
// has the state want on all of them.
func changeMarker(brokers []Conn, change kmsg.Request, want error) error {
	resp, err := sendRequest(brokers[0], change)
	if err != nil {
		return fmt.Errorf("wait for metadata: %w", err)
	}
	if refusesDeletion(resp) {
		return nil
	}
	for _, c := range brokers {
		if err := awaitMarker(c, want); err != nil {
			return err
		}
	}
	return nil
}

// awaitMarker waits until a Metadata response of the broker has the error want for the marker
// topic. It fails after metadataTimeout.
func awaitMarker(c Conn, want error) error {
	for limit := time.Now().Add(metadataTimeout); time.Now().Before(limit); time.Sleep(markerPollInterval) {
		code, err := markerError(c)
		if err != nil {
			return fmt.Errorf("wait for metadata: %w", err)
		}
		if kerr.ErrorForCode(code) == want {
			return nil
		}
	}
	return fmt.Errorf("metadata was not applied within %v", metadataTimeout)
}

// refusesDeletion reports whether the broker does not allow the deletion of topics. In that case
// the creation of the marker topic is the only signal.
func refusesDeletion(resp kmsg.Response) bool {
	r, ok := resp.(*kmsg.DeleteTopicsResponse)
	return ok && kerr.ErrorForCode(r.Topics[0].ErrorCode) == kerr.TopicDeletionDisabled
}

func createMarkerRequest() kmsg.Request {
	req := kmsg.NewPtrCreateTopicsRequest()
	topic := kmsg.NewCreateTopicsRequestTopic()
	topic.Topic, topic.NumPartitions, topic.ReplicationFactor = markerTopic, 1, 1
	req.Topics = append(req.Topics, topic)
	req.SetVersion(7)
	return req
}

func deleteMarkerRequest() kmsg.Request {
	req := kmsg.NewPtrDeleteTopicsRequest()
	topic := kmsg.NewDeleteTopicsRequestTopic()
	topic.Topic = kmsg.StringPtr(markerTopic)
	req.Topics = append(req.Topics, topic)
	req.SetVersion(6)
	return req
}

// markerError returns the error code of the marker topic in a Metadata response.
func markerError(c Conn) (int16, error) {
	req := kmsg.NewPtrMetadataRequest()
	topic := kmsg.NewMetadataRequestTopic()
	topic.Topic = kmsg.StringPtr(markerTopic)
	req.Topics = append(req.Topics, topic)
	req.SetVersion(9)
	resp, err := sendRequest(c, req)
	if err != nil {
		return 0, err
	}
	return resp.(*kmsg.MetadataResponse).Topics[0].ErrorCode, nil
}
