package controller

// These requests are handled by each controller on its own listener, active or not (KIP-919):
// ApiVersions, DescribeCluster, which describes the controllers, and DescribeConfigs. Kafka's
// tools send them with --bootstrap-controller.

import (
	"cmp"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/wire"
)

// handleLocally handles a request that does not need the active controller. The response is nil
// while this node is starting.
func (c *Controller) handleLocally(p *peerConn, req kmsg.Request, done func(kmsg.Response)) {
	if pull, ok := req.(*wire.MetadataPullRequest); ok {
		c.handlePull(pull, done)
		return
	}
	if wire.IsClockRequest(req) {
		done(wire.NewClockResponse(c.SystemClock()))
		return
	}
	if !c.shardsStarted {
		done(nil)
		return
	}
	switch req := req.(type) {
	case *kmsg.ApiVersionsRequest:
		done(c.apiVersions(req))
	case *kmsg.SASLHandshakeRequest, *kmsg.SASLAuthenticateRequest:
		done(wire.NoLoginResponse(req))
	case *kmsg.DescribeUserSCRAMCredentialsRequest:
		done(c.image.DescribeCredentials(req))
	case *kmsg.DescribeClusterRequest:
		done(c.describeControllers(p.listener, req))
	case *kmsg.DescribeConfigsRequest:
		c.describeConfigs(*req, kmsg.NewPtrDescribeConfigsResponse(), done)
	case *kmsg.DescribeACLsRequest:
		done(c.authorizer.DescribeACLs(req))
	default:
		done(nil)
	}
}

// configsPerTurn is the number of resources that are described in one step. Each has dozens of configs.
const configsPerTurn = 10

// describeConfigs adds the resources of a request to resp, some in each turn.
func (c *Controller) describeConfigs(
	req kmsg.DescribeConfigsRequest, resp *kmsg.DescribeConfigsResponse, done func(kmsg.Response),
) {
	some, n := req, min(len(req.Resources), cmp.Or(c.Out.Knobs.SliceConfigs, configsPerTurn))
	some.Resources, req.Resources = req.Resources[:n], req.Resources[n:]
	described := func(part kmsg.Response) {
		resp.Resources = append(resp.Resources, part.(*kmsg.DescribeConfigsResponse).Resources...)
		if len(req.Resources) == 0 {
			done(resp)
			return
		}
		c.TakeTurn(req.Key(), func() { c.describeConfigs(req, resp, done) })
	}
	if c.shards == 0 {
		described(c.decisions.DescribeConfigs(c.LogLevels, &some))
		return
	}
	const firstShard = machine.ControllerIndex + 1
	machine.SendRequest(&c.Machine, firstShard, c.image.Version(), message.DescribeConfigsRequest{&some}, described)
}

// apiVersions returns the APIs of a controller, and its features.
func (c *Controller) apiVersions(req *kmsg.ApiVersionsRequest) kmsg.Response {
	resp := kmsg.NewPtrApiVersionsResponse()
	resp.FinalizedFeaturesEpoch = -1
	if resp.ErrorCode = wire.CheckClient(req, c.image.ClusterID, c.config.NodeID); resp.ErrorCode == 0 {
		wire.ListVersions(resp, wire.ListedAPIs(wire.OnController))
		c.image.ListFeatures(resp, req.Version)
	}
	return resp
}

// describeControllers returns the voters with their addresses at this listener.
func (c *Controller) describeControllers(listener string, req *kmsg.DescribeClusterRequest) kmsg.Response {
	resp := kmsg.NewPtrDescribeClusterResponse()
	resp.EndpointType, resp.ControllerID = wire.ControllerEndpoints, noNode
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
	resp.ClusterID, resp.ControllerID = c.image.ClusterID, c.leader
	for _, v := range c.loggedVoters() {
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
