package conformance

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// fakeCluster is a cluster of fake brokers.
type fakeCluster struct {
	nodes   []*fakeBroker
	actions []string
	paused  int
}

func newFakeCluster(t *testing.T, responses ...[]any) *fakeCluster {
	c := &fakeCluster{}
	for _, own := range responses {
		c.nodes = append(c.nodes, &fakeBroker{t: t, responses: append([]any{metadataResponse(len(responses))}, own...)})
	}
	return c
}

// metadataResponse returns the response to Metadata v9 of a node that sees n brokers.
func metadataResponse(n int) kmsg.Response {
	resp := kmsg.NewPtrMetadataResponse()
	resp.SetVersion(9)
	for i := range n {
		b := kmsg.NewMetadataResponseBroker()
		b.NodeID = int32(i + 1)
		resp.Brokers = append(resp.Brokers, b)
	}
	return resp
}

func (c *fakeCluster) Node(node int) Transport { return c.nodes[node-1] }
func (c *fakeCluster) Dial() (Conn, error)     { return c.nodes[0].Dial() }
func (c *fakeCluster) Pause()                  { c.paused++ }
func (c *fakeCluster) Stop(node int) error     { return c.record("stop", node) }
func (c *fakeCluster) Kill(node int) error     { return c.record("kill", node) }
func (c *fakeCluster) Start(node int) error    { return c.record("start", node) }

func (c *fakeCluster) record(action string, node int) error {
	c.actions = append(c.actions, fmt.Sprintf("%s %d after %d requests", action, node, len(c.nodes[node-1].frames)))
	return nil
}

const requestProducer = "> InitProducerID v0 {}\n< {\"ThrottleMillis\": 0, \"ErrorCode\": \"NONE\", \"ProducerID\": " +
	"\"<producer 1>\", \"ProducerEpoch\": 0}\n"

func TestRequestsGoToTheNodeThatIsNamed(t *testing.T) {
	c := newFakeCluster(t, []any{initProducerIDResponse(5, 0)}, []any{initProducerIDResponse(5, 0)})
	diff, err := Play(mustParse(t, "@nodes 2\n"+requestProducer+"@at 2\n"+requestProducer), c)
	if diff != "" || err != nil || len(c.nodes[0].frames) != 2 || len(c.nodes[1].frames) != 2 {
		t.Errorf("%v\n%s", err, diff)
	}
}

func TestNodesAreActedUponAndTheirConnectionsForgotten(t *testing.T) {
	c := newFakeCluster(t, []any{initProducerIDResponse(5, 0), initProducerIDResponse(5, 0)}, nil)
	diff, err := Play(mustParse(t, "@nodes 2\n"+requestProducer+"@kill 1\n@start 1\n"+requestProducer+"@stop 2\n"), c)
	want := []string{"kill 1 after 2 requests", "start 1 after 2 requests", "stop 2 after 1 requests"}
	if diff != "" || err != nil || !slices.Equal(c.actions, want) || c.nodes[0].dialed != 3 || c.nodes[0].closed != 3 {
		t.Errorf("%v\n%s%q, dialled %d, hung up %d", err, diff, c.actions, c.nodes[0].dialed, c.nodes[0].closed)
	}
}

func TestAllConditionsHaveToHoldTogether(t *testing.T) {
	c := newFakeCluster(t,
		[]any{initProducerIDResponse(5, 1), initProducerIDResponse(6, 0), initProducerIDResponse(5, 0)})
	diff, err := Play(mustParse(t, "@nodes 1\n@until ErrorCode = NONE\n@until ProducerID = 5\n"+requestProducer), c)
	if diff != "" || err != nil || c.paused != 2 {
		t.Errorf("%v, paused %d times\n%s", err, c.paused, diff)
	}
}

func TestAScriptForAClusterNeedsOneThatIsWhole(t *testing.T) {
	if _, err := Play(mustParse(t, "@nodes 2\n"), &fakeBroker{t: t}); err == nil {
		t.Error("one broker was taken for two")
	}
	c := newFakeCluster(t, nil, nil)
	for range maxClusterPolls {
		c.nodes[1].responses = append(c.nodes[1].responses, metadataResponse(1))
	}
	c.nodes[1].responses = c.nodes[1].responses[1:]
	_, err := Play(mustParse(t, "@nodes 2\n"), c)
	if err == nil || !strings.Contains(err.Error(), "node 2 did not list 2 brokers in time") {
		t.Error(err)
	}
	for _, text := range []string{"@nodes 2\n@at 3\n", "@nodes 2\n@stop x\n", "@stop 1\n"} {
		_, err := Play(mustParse(t, text), newFakeCluster(t, nil, nil))
		if err == nil || !strings.Contains(err.Error(), "not a node of a cluster") {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestTheOrderOfASetSaysNothing(t *testing.T) {
	resp := kmsg.NewPtrDescribeTopicPartitionsResponse()
	topic := kmsg.NewDescribeTopicPartitionsResponseTopic()
	p := kmsg.NewDescribeTopicPartitionsResponseTopicPartition()
	p.Replicas, p.ISR = []int32{3, 1, 2}, []int32{3, 10, 2}
	topic.Partitions = append(topic.Partitions, p)
	resp.Topics = append(resp.Topics, topic)
	if !holds(resp, "Topics[0].Partitions[0].ISR = [2 3 10]") ||
		!holds(resp, "Topics[0].Partitions[0].Replicas = [3 1 2]") {
		t.Error("a set or a list is not as it should be")
	}
	text := strings.Join(printLines(newNormalizer(true).normalize("DescribeTopicPartitions", responseFields(resp))),
		"\n")
	if !strings.Contains(text, `"ISR": [2, 3, 10]`) || !strings.Contains(text, `"Replicas": [3, 1, 2]`) {
		t.Error(text)
	}
}
