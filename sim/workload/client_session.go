package workload

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/node/wire"
	"odradek/sim/world"
)

// Limits of a metadataSession.
const (
	metadataSessionTimeout = time.Second // for each response
	metadataSessionPolls   = 20          // until the node must have the metadata
)

// apiVersionsRequest requests the features, and the version of the metadata.
var apiVersionsRequest = kmsg.ApiVersionsRequest{
	Version: 4, ClientSoftwareName: "sim", ClientSoftwareVersion: "1", NodeID: -1,
}

// metadataSession is one connection on which all responses are based on the metadata of a certain version, or on
// newer ones. So they can be compared with a model of the acknowledged changes, whatever the faults are.
//
// ApiVersions reports the version that the connection's shard has replayed, which never decreases. The session ends
// at the first failure, and does not connect again.
type metadataSession struct {
	*environment
	conn        *nodeClient
	version     int64
	incarnation int    // of the node when the session began
	failed      func() // called once, instead of the continuation of a request
}

// newMetadataSession returns a session with a node, by default as an anonymous client of the broker.
func (e *environment) newMetadataSession(n *world.Node, failed func()) *metadataSession {
	s := &metadataSession{environment: e, conn: newNodeClient(e.w, n, "administrator"), failed: failed}
	s.incarnation, s.conn.timeout = n.Incarnation(), metadataSessionTimeout
	return s
}

// catchUp calls then when the node has all metadata that any node has now.
func (s *metadataSession) catchUp(then func()) {
	s.version = s.w.MetadataVersion()
	s.poll(metadataSessionPolls, then)
}

func (s *metadataSession) poll(attempts int, then func()) {
	s.send(new(apiVersionsRequest), func(resp kmsg.Response) {
		switch {
		case resp.(*kmsg.ApiVersionsResponse).FinalizedFeaturesEpoch >= s.version:
			then()
		case attempts == 0:
			s.fail()
		default:
			s.w.After(s.w.RandomDuration(time.Millisecond, retryAfter), func() { s.poll(attempts-1, then) })
		}
	})
}

// send sends a request, and calls done if its response can be judged.
func (s *metadataSession) send(req kmsg.Request, done func(kmsg.Response)) {
	hasEnded := s.conn.hasEnded()
	if hasEnded || s.w.HasStaleController(s.version) {
		s.fail()
		return
	}
	s.conn.send(req, false, func(resp kmsg.Response, err error) {
		if err != nil || s.w.HasStaleController(s.version) || isUndecided(resp) {
			s.fail()
			return
		}
		done(resp)
	})
}

func (s *metadataSession) fail() {
	s.conn.close()
	s.w.After(retryAfter, s.failed)
}

// undecidedCodes are the errors of a request that the active controller may not have decided.
var undecidedCodes = []int16{kerr.RequestTimedOut.Code, kerr.NotController.Code, kerr.KafkaStorageError.Code}

// isUndecided reports whether a response is to a request for the active controller, and leaves its outcome open.
func isUndecided(resp kmsg.Response) bool {
	if r, ok := resp.(*kmsg.IncrementalAlterConfigsResponse); ok && len(r.Resources) > 0 { // loggers come first
		return slices.Contains(undecidedCodes, r.Resources[len(r.Resources)-1].ErrorCode)
	}
	isForwarded := wire.APIForKey(resp.Key()).Destination == wire.Controller
	return isForwarded && slices.Contains(undecidedCodes, wire.ErrorCode(resp))
}

// committedImage returns metadata with all changes that were acknowledged; nil if no running node has them.
func (e *environment) committedImage() *meta.Image {
	if im := e.w.NewestImage(); im != nil && im.Version() == e.w.MetadataVersion() {
		return im
	}
	return nil
}

// randomController returns a node that has a listener for controllers.
func (e *environment) randomController() *world.Node {
	return e.w.Nodes()[world.OneOf(e.w.Rand, e.conditions.Cluster.Voters()...)]
}

// onEachBroker runs visit in a session with each broker that has the newest metadata, and repeats it after a failure.
// It runs the world until all have called done, and returns false if that takes too long.
func (e *environment) onEachBroker(visit func(s *metadataSession, done func())) bool {
	left := len(e.nodes)
	var attempt func(n *world.Node)
	attempt = func(n *world.Node) {
		s := e.newMetadataSession(n, func() { attempt(n) })
		s.conn.timeout = setupTimeout
		s.catchUp(func() {
			visit(s, func() {
				s.conn.close()
				left--
			})
		})
	}
	for _, n := range e.nodes {
		attempt(n)
	}
	return e.w.RunUntil(inSyncTimeout, func() bool { return left == 0 })
}
