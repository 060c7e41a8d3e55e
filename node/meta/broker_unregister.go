package meta

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// UnregisterBroker removes a broker from the cluster (API key 64, v0; KIP-500). Its
// replicas leave the ISR like those of a fenced broker. They stay in the ELR, because the
// broker may return with its storage. Errors: BROKER_ID_NOT_REGISTERED.
func (c *Controller) UnregisterBroker(req *kmsg.UnregisterBrokerRequest) ([]Record, *kmsg.UnregisterBrokerResponse) {
	resp := req.ResponseKind().(*kmsg.UnregisterBrokerResponse)
	b := c.image.Broker(req.BrokerID)
	if b == nil {
		err := errorf(kerr.BrokerIDNotRegistered, "broker %d is not registered", req.BrokerID)
		err.fill(&resp.ErrorCode, &resp.ErrorMessage)
		return nil, resp
	}
	resp.ErrorMessage = new(string) // Kafka's is not null
	d := c.draft()
	d.addBrokerRecord(&UnregisterBrokerRecord{b.ID, b.Epoch})
	d.updatePartitionsOf([]int32{b.ID}, nil)
	return d.records, resp
}
