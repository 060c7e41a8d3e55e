package client

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// Limits of a Session.
const (
	sessionTimeout = time.Second // for each response
	SessionPolls   = 20          // until the node must have the metadata
)

// Session is one connection on which all responses are based on the metadata of a certain version, or on
// newer ones. So they can be compared with a model of the acknowledged changes, whatever the faults are.
//
// ApiVersions reports the version that the connection's shard has replayed, which never decreases. The session ends
// at the first failure, and does not connect again.
type Session struct {
	*Env
	Conn        *Conn
	version     int64
	Incarnation int    // of the node when the session began
	failed      func() // called once, instead of the continuation of a request
}

// NewSession returns a session with a node, by default as an anonymous client of the broker.
func (e *Env) NewSession(n *world.Node, failed func()) *Session {
	s := &Session{Env: e, Conn: NewConn(e.World, n, "administrator"), failed: failed}
	s.Incarnation, s.Conn.Timeout = n.Incarnation(), sessionTimeout
	return s
}

// CatchUp calls then when the node has all metadata that any node has now.
func (s *Session) CatchUp(then func()) {
	s.version = s.World.MetadataVersion()
	s.poll(SessionPolls, then)
}

func (s *Session) poll(attempts int, then func()) {
	s.Send(new(kafka.APIVersionsRequest), func(resp kmsg.Response) {
		switch {
		case resp.(*kmsg.ApiVersionsResponse).FinalizedFeaturesEpoch >= s.version:
			then()
		case attempts == 0:
			s.Fail()
		default:
			s.World.After(s.World.RandomDuration(time.Millisecond, RetryAfter), func() { s.poll(attempts-1, then) })
		}
	})
}

// Send sends a request, and calls done if its response can be judged.
func (s *Session) Send(req kmsg.Request, done func(kmsg.Response)) {
	hasEnded := s.Conn.HasEnded()
	if hasEnded || s.World.HasStaleController(s.version) {
		s.Fail()
		return
	}
	s.Conn.Send(req, false, func(resp kmsg.Response, err error) {
		if err != nil || s.World.HasStaleController(s.version) || kafka.IsUndecided(resp) {
			s.Fail()
			return
		}
		done(resp)
	})
}

// Fail ends the session.
func (s *Session) Fail() {
	s.Conn.Close()
	s.World.After(RetryAfter, s.failed)
}

// CommittedImage returns metadata with all changes that were acknowledged; nil if no running node has them.
func (e *Env) CommittedImage() *meta.Image {
	if im := e.World.NewestImage(); im != nil && im.Version() == e.World.MetadataVersion() {
		return im
	}
	return nil
}

// RandomController returns a node that has a listener for controllers.
func (e *Env) RandomController() *world.Node {
	return e.World.Nodes()[world.OneOf(e.World.Rand, e.Conditions.Cluster.Voters()...)]
}

// OnEachBroker runs visit in a session with each broker that has the newest metadata, and repeats it after a failure.
// It runs the world until all have called done, and returns false if that takes too long.
func (e *Env) OnEachBroker(visit func(s *Session, done func())) bool {
	left := len(e.Nodes)
	var attempt func(n *world.Node)
	attempt = func(n *world.Node) {
		s := e.NewSession(n, func() { attempt(n) })
		s.Conn.Timeout = SetupTimeout
		s.CatchUp(func() {
			visit(s, func() {
				s.Conn.Close()
				left--
			})
		})
	}
	for _, n := range e.Nodes {
		attempt(n)
	}
	return e.World.RunUntil(InSyncTimeout, func() bool { return left == 0 })
}
