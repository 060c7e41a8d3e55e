package broker

import (
	"iter"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/access"
	"odradek/node/meta"
	"odradek/node/partition"
	"odradek/node/wire"
)

// deniedWithoutAcks is the reason to close a connection that gets no response with the error.
const deniedWithoutAcks = "produce with acks=0 was refused: the client lacks a permission, or a topic id is unknown"

// authorize applies the access rules to a call. It leaves the allowed part of the request in the call, or
// finishes the call and returns false.
func (k *call) authorize() bool {
	result := k.conns.authorizer.Authorize(k.sender(), k.req.Body)
	if result.Request == nil {
		k.refuse(result.Refusal)
		return false
	}
	k.req.Body = result.Request
	if result.Edits != nil {
		k.edits = new(result.Edits)
	}
	return true
}

// refuse finishes a call of which nothing is allowed.
func (k *call) refuse(resp kmsg.Response) {
	if req, ok := k.req.Body.(*kmsg.ProduceRequest); ok && req.Acks == partition.AcksNone {
		k.closeConnection(deniedWithoutAcks)
		return
	}
	k.reply(resp)
}

// editResponse adds the denied items to a response, and removes what the client may not see.
func (k *call) editResponse(resp kmsg.Response) {
	if k.edits != nil {
		k.edits.Apply(k.permissions(), resp)
	}
}

// permissions returns those of the call's client. The node must have an authorizer.
func (k *call) permissions() wire.Permissions {
	return k.conns.authorizer.Permissions(k.sender(), k.req.Key)
}

// checkedSender returns the call's client, or nil if the node has no authorizer.
func (k *call) checkedSender() *wire.Sender {
	if k.conns.authorizer == nil {
		return nil
	}
	return new(k.sender())
}

// mayAutoCreate reports whether the client's Metadata request may create a topic.
func (k *call) mayAutoCreate(topic string) bool {
	return k.conns.authorizer == nil || wire.MayAutoCreate(k.permissions(), topic)
}

// topicFilter returns a function that reports whether a client may describe a topic, or nil for nil.
func topicFilter(a *access.Authorizer, from *wire.Sender) func(name string) bool {
	if from == nil {
		return nil
	}
	return func(name string) bool {
		client := a.Permissions(*from, int16(kmsg.Metadata))
		return client.Sees(wire.TopicAction(kmsg.ACLOperationDescribe, name))
	}
}

// topicFilter returns the filter for the call's client, or nil if the node has no authorizer.
func (k *call) topicFilter() func(name string) bool {
	return topicFilter(k.conns.authorizer, k.checkedSender())
}

// seesNone reports whether the client may describe no resource of a type. Its lists then need no work for each name.
func (k *call) seesNone(of kmsg.ACLResourceType) bool {
	return k.conns.authorizer.SeesNone(k.sender(), of)
}

// visibleTopics iterates by name over the topics that the client may describe, from a name on.
func (k *call) visibleTopics(first string) iter.Seq[*meta.Topic] {
	return func(yield func(*meta.Topic) bool) {
		if k.seesNone(kmsg.ACLResourceTypeTopic) {
			return
		}
		sees := k.topicFilter()
		for t := range k.conns.image.TopicsFrom(first) {
			if (sees == nil || sees(t.Name)) && !yield(t) {
				return
			}
		}
	}
}
