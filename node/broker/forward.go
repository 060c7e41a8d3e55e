package broker

import (
	"time"

	"fmt"
	"math"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/wire"
)

// controllerSender sends a request of this node to the active controller. done gets nil if there was no response.
type controllerSender func(req kmsg.Request, done func(kmsg.Response))

// forward passes a request that changes metadata to the controller.
func (k *call) forward() {
	req, merge := splitBrokerConfigs(k.conns.node.config, k.req.Body)
	k.sendToController(req, func(resp kmsg.Response) {
		if resp == nil {
			k.closeConnection("the controller could not write the metadata log")
			return
		}
		merge(resp)
		k.reply(resp)
	})
}

// sendToController sends a request to the active controller on behalf of the call's client. done gets nil if there
// was no response: the change may or may not have been made.
func (k *call) sendToController(req kmsg.Request, done func(kmsg.Response)) {
	q := message.ForwardRequest{Req: req, From: new(k.sender()), Size: k.conns.node.limits.MemoryOf(len(k.frame))}
	k.conns.machine.ChargeFuture(time.Duration(len(k.frame)) * machine.StateByteTime)
	machine.SendRequest(k.conns.machine, machine.ControllerIndex, 0, q, done)
}

// sender returns the client of the call.
func (k *call) sender() wire.Sender {
	return wire.Sender{Principal: k.conn.principal, Host: k.conn.host, ClientID: k.req.ClientID}
}

// The configs of a broker can only be changed through that broker, because it knows its configuration
// file (Kafka's ConfigAdminManager). The broker that gets the request refuses the resources that name
// other brokers, and forwards the others to the controller.

// refusedResource is a refused resource in the response. That of AlterConfigs has the same fields.
type refusedResource = kmsg.IncrementalAlterConfigsResponseResource

// splitBrokerConfigs returns a request without the resources that name other brokers. merge inserts
// their errors into the controller's response.
func splitBrokerConfigs(self *config.Broker, req kmsg.Request) (rest kmsg.Request, merge func(kmsg.Response)) {
	switch req := req.(type) {
	case *kmsg.IncrementalAlterConfigsRequest:
		forwarded := *req
		refused := takeRefused(&forwarded.Resources,
			func(r *kmsg.IncrementalAlterConfigsRequestResource) *refusedResource {
				var cordon *string
				for _, c := range r.Configs {
					isAdded := c.Op == kmsg.IncrementalAlterConfigOpSet || c.Op == kmsg.IncrementalAlterConfigOpAppend
					if c.Name == cordonKey && isAdded {
						cordon = c.Value
					}
				}
				return refuseBroker(self, r.ResourceType, r.ResourceName, cordon)
			})
		return &forwarded, func(resp kmsg.Response) {
			insertRefused(&resp.(*kmsg.IncrementalAlterConfigsResponse).Resources, refused)
		}
	case *kmsg.AlterConfigsRequest:
		forwarded := *req
		refused := takeRefused(&forwarded.Resources, func(r *kmsg.AlterConfigsRequestResource) *refusedResource {
			var cordon *string
			for _, c := range r.Configs {
				if c.Name == cordonKey {
					cordon = c.Value
				}
			}
			return refuseBroker(self, r.ResourceType, r.ResourceName, cordon)
		})
		return &forwarded, func(resp kmsg.Response) {
			insertRefused(&resp.(*kmsg.AlterConfigsResponse).Resources, refused)
		}
	}
	return req, func(kmsg.Response) {}
}

const cordonKey = "cordoned.log.dirs"

// refuseBroker returns the error for a resource that names another broker, or cordons a directory that this one does
// not have; else nil. cordon is the new value of cordonKey, or nil.
func refuseBroker(self *config.Broker, kind kmsg.ConfigResourceType, name string, cordon *string) *refusedResource {
	id, err := strconv.ParseInt(name, 10, 32)
	if kind != kmsg.ConfigResourceTypeBroker || err != nil {
		return nil
	}
	var text string
	switch {
	case int32(id) != self.NodeID:
		text = fmt.Sprintf("this is broker %d, not broker %.100s", self.NodeID, name)
	case cordon != nil && len(*cordon) <= math.MaxInt16: // the controller refuses a longer value
		text = fmt.Sprintf("%.1000s", self.ValidateCordon(*cordon))
	}
	if text == "" {
		return nil
	}
	return &refusedResource{
		ErrorCode: kerr.InvalidRequest.Code, ErrorMessage: &text, ResourceType: kind, ResourceName: name,
	}
}

// takeRefused removes the refused resources from a request. It returns a slice with the errors at
// the places of their resources, and nil at the others.
func takeRefused[Q any](resources *[]Q, refuse func(*Q) *refusedResource) []*refusedResource {
	refused, rest := make([]*refusedResource, len(*resources)), []Q(nil)
	for i := range *resources {
		refused[i] = refuse(&(*resources)[i])
		if refused[i] == nil {
			rest = append(rest, (*resources)[i])
		}
	}
	*resources = rest
	return refused
}

// insertRefused inserts the errors from takeRefused into the resources of the response.
func insertRefused[R kmsg.IncrementalAlterConfigsResponseResource | kmsg.AlterConfigsResponseResource](
	decided *[]R, refused []*refusedResource,
) {
	all, rest := make([]R, 0, len(refused)), *decided
	for _, r := range refused {
		if r != nil {
			all = append(all, R(*r))
		} else if len(rest) > 0 {
			all, rest = append(all, rest[0]), rest[1:]
		}
	}
	*decided = append(all, rest...)
}
