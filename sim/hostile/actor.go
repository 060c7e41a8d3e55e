package hostile

import (
	"errors"
	"fmt"
	"iter"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

// Limits of an actor.
const (
	actorConns = 6 // to each node
	retryPause = 100 * time.Millisecond
)

// errStopped is the result of the requests of an actor that was stopped.
var errStopped = errors.New("the client has stopped")

// actor is a user that runs a script beside other actors. The script is a coroutine, which is suspended whenever
// it waits. After stop it does not wait any more, and all its requests fail.
type actor struct {
	cluster MeteredCluster
	user    string
	timeout time.Duration // for a request with its retries

	conns     [][actorConns]Conn // by node; nil: not connected
	nodes     map[route]int      // that have handled the last request
	yield     func(struct{}) bool
	resume    func() (struct{}, bool)
	stop      func()
	isStopped bool

	accepted, refused int // requests
}

// newActor returns an actor whose script begins with the first call of resume.
func newActor(cluster MeteredCluster, user string, timeout time.Duration, script func(*actor)) *actor {
	a := &actor{cluster: cluster, user: user, timeout: timeout, nodes: map[route]int{}}
	a.conns = make([][actorConns]Conn, cluster.Nodes())
	a.resume, a.stop = iter.Pull(func(yield func(struct{}) bool) {
		a.yield = yield
		script(a)
		a.disconnect()
	})
	return a
}

// wait lets the other actors run, and reports whether this one continues and a deadline has not passed.
func (a *actor) wait(deadline time.Time) bool {
	a.isStopped = a.isStopped || !a.yield(struct{}{})
	return !a.isStopped && a.cluster.Now().Before(deadline)
}

// sleep waits for some time.
func (a *actor) sleep(d time.Duration) {
	for deadline := a.cluster.Now().Add(d); a.wait(deadline); {
	}
}

// disconnect closes all connections.
func (a *actor) disconnect() {
	for node := range a.conns {
		for i := range actorConns {
			a.closeConn(node, i)
		}
	}
}

func (a *actor) closeConn(node, i int) {
	if conn := a.conns[node][i]; conn != nil {
		conn.Close()
		a.conns[node][i] = nil
	}
}

// send sends requests to a node, on its connections in turn. It ignores throttle times.
func (a *actor) send(node int, clientID string, requests []kmsg.Request) {
	var frames [actorConns][]byte
	for i, req := range requests {
		frames[i%actorConns] = wire.AppendRequest(frames[i%actorConns], 1, clientID, req)
	}
	for i := range min(len(requests), actorConns) {
		if a.conns[node][i] == nil && !a.isStopped {
			a.conns[node][i], _ = a.cluster.Dial(Endpoint{User: a.user, Node: node}) // receive reports the failure
		}
		if conn := a.conns[node][i]; conn != nil {
			conn.Send(frames[i])
		}
	}
}

// receive returns the response to the request with an index in the last call of send. Its error code is an error, too.
func (a *actor) receive(node, i int, req kmsg.Request, deadline time.Time) (kmsg.Response, error) {
	conn := a.conns[node][i%actorConns]
	switch {
	case a.isStopped:
		return nil, errStopped
	case conn == nil:
		return nil, ErrClosed
	}
	frame, err := conn.Receive(0)
	for errors.Is(err, ErrTimeout) && a.wait(deadline) {
		frame, err = conn.Receive(0)
	}
	var resp kmsg.Response
	if err == nil {
		resp, _, err = wire.ParseResponse(frame, req)
	}
	if err != nil {
		a.closeConn(node, i%actorConns)
		a.refused++
		return nil, err
	}
	wire.EachErrorCode(resp, func(code int16) {
		if err == nil {
			err = kerr.ErrorForCode(code)
		}
	})
	if err == nil {
		a.accepted++
	} else {
		a.refused++
	}
	return resp, err
}

// call sends a step of a session, which learns from the response. After an error that may pass it tries the next node.
func (a *actor) call(s session, r step) (resp kmsg.Response, err error) {
	return a.callWith(s, s.request(r))
}

// callWith is call for a request that is already built.
func (a *actor) callWith(s session, req kmsg.Request) (resp kmsg.Response, err error) {
	to, deadline := routeOfKey(req.Key()), a.cluster.Now().Add(a.timeout)
	for attempt := 1; ; attempt++ {
		a.send(a.nodes[to], s["ClientID"].(string), []kmsg.Request{req})
		resp, err = a.receive(a.nodes[to], 0, req, deadline)
		if resp != nil {
			s.learn(resp)
		}
		if err == nil {
			return resp, nil
		}
		if !mayPass(err) || !a.wait(deadline) {
			return resp, fmt.Errorf("%s at node %d: %w", wire.KeyName(req.Key()), a.nodes[to], err)
		}
		a.nodes[to] = (a.nodes[to] + 1) % a.cluster.Nodes()
		if attempt%a.cluster.Nodes() == 0 {
			a.sleep(retryPause)
		}
	}
}

// mayPass reports whether a client repeats a request after an error.
func mayPass(err error) bool {
	return kerr.IsRetriable(err) || errors.Is(err, ErrClosed) || errors.Is(err, kerr.ConcurrentTransactions)
}

// callAll sends steps until one fails.
func (a *actor) callAll(s session, steps ...step) error {
	for _, r := range steps {
		if _, err := a.call(s, r); err != nil {
			return err
		}
	}
	return nil
}
