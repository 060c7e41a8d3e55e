package wire

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Each row of the table of APIs has access rules. They are applied once, before a request is dispatched:
//
//	request --Authorize--> Refusal, if nothing of it is allowed
//	               '-----> Request without the denied items --handler--> response --Edits--> client
//
// So a handler never sees a denied resource. An API without rules is refused.

// Action is an operation on a resource.
type Action struct {
	Operation kmsg.ACLOperation
	Type      kmsg.ACLResourceType
	Name      string
}

// ClusterName is the name of the only resource of the type Cluster.
const ClusterName = "kafka-cluster"

// Permissions are those of the client that has sent a request.
type Permissions interface {
	// Require reports whether the client may go on with an action. A denial is written to the audit log.
	Require(Action) bool
	// Has reports whether the client has a permission to which there is an alternative.
	Has(Action) bool
	// HasAny reports whether the operation is allowed on at least one resource of the type.
	HasAny(kmsg.ACLOperation, kmsg.ACLResourceType) bool
	// Sees reports whether a response may contain something that the request does not name.
	Sees(Action) bool

	// TopicName returns the name of the topic with an id, or "" if there is none.
	TopicName(id [16]byte) string
	// HasTopic reports whether a topic exists.
	HasTopic(name string) bool
}

// Authorization is the result of the access rules for one request.
type Authorization struct {
	Request kmsg.Request  // the allowed part; nil: the request is refused
	Refusal kmsg.Response // to a refused request; nil if its API has no response
	Edits   Edits         // for the response to Request

	client Permissions
}

// Edits complete a handler's response: they add the denied items, and remove what the client may not see.
type Edits []func(Permissions, kmsg.Response)

// Apply changes the response.
func (e Edits) Apply(client Permissions, resp kmsg.Response) {
	for _, edit := range slices.Backward(e) {
		edit(client, resp)
	}
}

// Authorize sets a to the result for a request, which it does not change. It does not allocate for an
// allowed Produce or Fetch.
func (a *Authorization) Authorize(client Permissions, req kmsg.Request) {
	*a = Authorization{Request: req, client: client}
	all := APIForKey(req.Key()).access
	if len(all) == 0 {
		a.refuse(kerr.ClusterAuthorizationFailed)
	}
	for i := 0; i < len(all) && a.Request != nil; i++ {
		all[i].apply(a)
	}
}

// refuse refuses what is left of the request.
func (a *Authorization) refuse(reason *kerr.Error) { a.refuseWith(DeniedResponse(a.Request, reason)) }

// refuseWith refuses what is left of the request with a response.
func (a *Authorization) refuseWith(resp kmsg.Response) {
	a.Edits.Apply(a.client, resp)
	a.Request, a.Refusal, a.Edits = nil, resp, nil
}

// addEdit adds a change of the response.
func addEdit[R kmsg.Response](a *Authorization, edit func(Permissions, R)) {
	a.Edits = append(a.Edits, func(client Permissions, resp kmsg.Response) { edit(client, resp.(R)) })
}

// Short names for the rules.
const (
	opRead            = kmsg.ACLOperationRead
	opWrite           = kmsg.ACLOperationWrite
	opCreate          = kmsg.ACLOperationCreate
	opDelete          = kmsg.ACLOperationDelete
	opAlter           = kmsg.ACLOperationAlter
	opDescribe        = kmsg.ACLOperationDescribe
	opClusterAction   = kmsg.ACLOperationClusterAction
	opDescribeConfigs = kmsg.ACLOperationDescribeConfigs
	opAlterConfigs    = kmsg.ACLOperationAlterConfigs

	topicResource       = kmsg.ACLResourceTypeTopic
	groupResource       = kmsg.ACLResourceTypeGroup
	clusterResource     = kmsg.ACLResourceTypeCluster
	transactionResource = kmsg.ACLResourceTypeTransactionalId
)

// ClusterAction returns an operation on the cluster.
func ClusterAction(op kmsg.ACLOperation) Action { return Action{op, clusterResource, ClusterName} }

// TopicAction returns an operation on a topic.
func TopicAction(op kmsg.ACLOperation, name string) Action { return Action{op, topicResource, name} }

// require returns the error for a denied action, or nil.
func require(client Permissions, action Action) *kerr.Error {
	if client.Require(action) {
		return nil
	}
	switch action.Type {
	case topicResource:
		return kerr.TopicAuthorizationFailed
	case groupResource:
		return kerr.GroupAuthorizationFailed
	case transactionResource:
		return kerr.TransactionalIDAuthorizationFailed
	}
	return kerr.ClusterAuthorizationFailed
}

// requireTopic is require for a topic that has an id in newer versions of a request. An unknown id is
// refused here, because the shard that would handle it may know it already.
func requireTopic(client Permissions, op kmsg.ACLOperation, byID bool, name string, id [16]byte) *kerr.Error {
	if byID {
		name = client.TopicName(id)
		if name == "" {
			return kerr.UnknownTopicID
		}
	}
	return require(client, TopicAction(op, name))
}
