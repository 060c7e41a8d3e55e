package controller

import (
	"cmp"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/controller/metalog"
	"odradek/node/local"
	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/meta"
	"odradek/node/wire"
)

// localAPI handles the requests that need no active controller (KIP-919): pulls, readings of the clock, and those that
// Kafka's tools send with --bootstrap-controller, such as DescribeCluster and DescribeConfigs.
type localAPI struct {
	node      *local.Node
	access    accessRules
	decisions *meta.Controller
	log       *metalog.Log
}

// serve handles the allowed part of a request that has arrived at a listener.
func (a localAPI) serve(listener string, from *wire.Sender, req kmsg.Request, done func(kmsg.Response)) {
	allowed := a.access.authorize(from, req)
	if allowed.Request == nil {
		done(allowed.Refusal)
		return
	}
	a.handle(listener, allowed.Request, func(resp kmsg.Response) { done(a.access.edited(from, allowed.Edits, resp)) })
}

// handle handles a request. The response is nil while this node is starting.
func (a localAPI) handle(listener string, req kmsg.Request, done func(kmsg.Response)) {
	if pull, ok := req.(*wire.MetadataPullRequest); ok {
		a.log.Pulls.Serve(pull, done)
		return
	}
	if wire.IsClockRequest(req) {
		done(wire.NewClockResponse(a.node.SystemClock()))
		return
	}
	if !a.node.HasStarted() {
		done(nil)
		return
	}
	switch req := req.(type) {
	case *kmsg.ApiVersionsRequest:
		done(a.apiVersions(req))
	case *kmsg.SASLHandshakeRequest, *kmsg.SASLAuthenticateRequest:
		done(wire.NoLoginResponse(req))
	case *kmsg.DescribeUserSCRAMCredentialsRequest:
		done(a.node.Image.DescribeCredentials(req))
	case *kmsg.DescribeClusterRequest:
		done(a.describeControllers(listener, req))
	case *kmsg.DescribeConfigsRequest:
		a.describeConfigs(*req, kmsg.NewPtrDescribeConfigsResponse(), done)
	case *kmsg.UpdateRaftVoterRequest:
		a.log.Addresses.Serve(listener, req, done)
	case *kmsg.DescribeACLsRequest:
		done(a.access.authorizer.DescribeACLs(req))
	default:
		done(nil)
	}
}

// configsPerTurn is the number of resources that are described in one step. Each has dozens of configs.
const configsPerTurn = 10

// describeConfigs adds the resources of a request to resp, some in each turn.
func (a localAPI) describeConfigs(
	req kmsg.DescribeConfigsRequest, resp *kmsg.DescribeConfigsResponse, done func(kmsg.Response),
) {
	some, n := req, min(len(req.Resources), cmp.Or(a.node.Out.Knobs.SliceConfigs, configsPerTurn))
	some.Resources, req.Resources = req.Resources[:n], req.Resources[n:]
	described := func(part kmsg.Response) {
		resp.Resources = append(resp.Resources, part.(*kmsg.DescribeConfigsResponse).Resources...)
		if len(req.Resources) == 0 {
			done(resp)
			return
		}
		a.node.TakeTurn(req.Key(), func() { a.describeConfigs(req, resp, done) })
	}
	if a.node.Shards == 0 {
		described(a.decisions.DescribeConfigs(a.node.LogLevels, &some))
		return
	}
	const firstShard = machine.ControllerIndex + 1
	q := message.DescribeConfigsRequest{Req: &some}
	machine.SendRequest(a.node.Machine, firstShard, a.node.Image.Version(), q, described)
}

// apiVersions returns the APIs of a controller, and its features.
func (a localAPI) apiVersions(req *kmsg.ApiVersionsRequest) kmsg.Response {
	resp := kmsg.NewPtrApiVersionsResponse()
	resp.FinalizedFeaturesEpoch = -1
	resp.ErrorCode = wire.CheckClient(req, a.node.Image.ClusterID, a.node.ID())
	if resp.ErrorCode == 0 {
		wire.ListVersions(resp, wire.ListedAPIs(wire.OnController))
		a.node.Image.ListFeatures(resp, req.Version, meta.SupportedLevel(a.node.Config))
	}
	return resp
}

// describeControllers returns the voters with their addresses at this listener.
func (a localAPI) describeControllers(listener string, req *kmsg.DescribeClusterRequest) kmsg.Response {
	resp := kmsg.NewPtrDescribeClusterResponse()
	resp.EndpointType, resp.ControllerID = wire.ControllerEndpoints, metalog.NoNode
	if req.Version == 0 || req.EndpointType != wire.ControllerEndpoints {
		code, text := kerr.UnsupportedEndpointType, "unsupported endpoint type"
		if req.Version == 0 || req.EndpointType == wire.BrokerEndpoints {
			code, text = kerr.MismatchedEndpointType, "the request was sent to a controller, and asks for brokers"
		}
		resp.ErrorCode, resp.ErrorMessage = code.Code, &text
		return resp
	}
	if req.IncludeClusterAuthorizedOperations {
		resp.ClusterAuthorizedOperations = wire.ClusterOperations
	}
	resp.ClusterID, resp.ControllerID = a.node.Image.ClusterID, a.log.Peers.Leader()
	for _, v := range a.log.Replica.Voters() {
		for _, e := range v.Endpoints {
			if e.Name == listener {
				x := kmsg.NewDescribeClusterResponseBroker()
				x.NodeID, x.Host, x.Port = v.ID, e.Host, int32(e.Port)
				resp.Brokers = append(resp.Brokers, x)
			}
		}
	}
	return resp
}
