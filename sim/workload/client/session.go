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
// at the first failure, and does not connect again. Its methods are called only within Try.
type Session struct {
	*Env
	Script      *Script
	Conn        *Conn
	version     int64
	Incarnation int // of the node when the session began
}

// sessionFailed is the value of the panic with which Fail returns to Try.
type sessionFailed struct{ session *Session }

// NewSession returns a session of a script with a node, by default as an anonymous client of the broker.
func (e *Env) NewSession(script *Script, n *world.Node) *Session {
	s := &Session{Env: e, Script: script, Conn: NewConn(e.World, n, "administrator")}
	s.Incarnation, s.Conn.Timeout = n.Incarnation(), sessionTimeout
	return s
}

// Try catches up, calls body, and reports whether it has returned. If the session fails, the rest of body is skipped;
// then Try closes the connection, and returns false after a pause.
func (s *Session) Try(body func()) bool {
	if s.completes(body) {
		return true
	}
	s.Conn.Close()
	s.Script.SleepFor(RetryAfter)
	return false
}

func (s *Session) completes(body func()) bool {
	defer func() {
		if value := recover(); value != nil && value != (sessionFailed{s}) {
			panic(value)
		}
	}()
	s.CatchUp()
	body()
	return true
}

// CatchUp waits until the node has all metadata that any node has now.
func (s *Session) CatchUp() {
	s.version = s.World.MetadataVersion()
	for attempts := 0; ; attempts++ {
		resp := s.Call(new(kafka.APIVersionsRequest)).(*kmsg.ApiVersionsResponse)
		if resp.FinalizedFeaturesEpoch >= s.version {
			return
		}
		if attempts == SessionPolls {
			s.Fail()
		}
		s.Script.SleepBetween(time.Millisecond, RetryAfter)
	}
}

// Call sends a request, and returns the response. The session fails unless there is one that can be judged.
func (s *Session) Call(req kmsg.Request) kmsg.Response {
	if s.Conn.HasEnded() || s.World.HasStaleController(s.version) {
		s.Fail()
	}
	resp, err := s.Script.CallOn(s.Conn, req)
	if err != nil || s.World.HasStaleController(s.version) || kafka.IsUndecided(resp) {
		s.Fail()
	}
	return resp
}

// Fail ends the session. It does not return: the script continues in Try.
func (s *Session) Fail() { panic(sessionFailed{s}) }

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

// OnEachBroker calls visit in a session with each broker that has the newest metadata, and repeats it after a failure.
// It runs the world until all calls have returned, and returns false if that takes too long.
func (e *Env) OnEachBroker(visit func(*Session)) bool {
	return e.RunScripts(InSyncTimeout, len(e.Nodes), func(script *Script, node int) {
		for isDone := false; !isDone; {
			s := e.NewSession(script, e.Nodes[node])
			s.Conn.Timeout = SetupTimeout
			isDone = s.Try(func() { visit(s) })
			s.Conn.Close()
		}
	})
}
