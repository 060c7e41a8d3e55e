package hostile

import (
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/wire"
)

// Users of a cluster.
const (
	Admin    = "admin"   // a super user, who creates and checks the victim's data
	Attacker = "mallory" // has the permissions of a Role
	Neighbor = "alice"   // the well-behaved tenant of the second act
)

// Cluster is a new cluster with the Settings, whose nodes are all brokers and controllers.
type Cluster interface {
	Nodes() int
	// Dial connects to a node, and logs in.
	Dial(to Endpoint) (Conn, error)
	// Pause lets a moment pass.
	Pause()
	// Restart stops all nodes and starts them again.
	Restart() error
	// FileNames returns the names in the log directory of a node.
	FileNames() ([]string, error)
	// Err returns why a node has stopped by itself, or nil.
	Err() error
}

// Endpoint is a listener of a node, and the user of a connection to it.
type Endpoint struct {
	User         string // "": the client does not log in
	Node         int
	ToController bool
}

// Conn is a connection to a node.
type Conn interface {
	// Send sends a frame with its size prefix. If that fails, so does the next Receive.
	Send(frame []byte)
	// Receive returns the next frame without its size prefix, or ErrClosed, or ErrTimeout. With a timeout
	// of 0 it returns only a frame that has arrived.
	Receive(timeout time.Duration) ([]byte, error)
	Close()
}

// Errors of Conn.Receive.
var (
	ErrClosed  = errors.New("the node has closed the connection")
	ErrTimeout = errors.New("no response in time")
)

// Settings returns the properties that the nodes of a Cluster need. Nodes are anonymous, or log in as Admin.
func Settings(nodes int) map[string]string {
	return map[string]string{
		"authorizer.class.name":                    config.StandardAuthorizer,
		"super.users":                              "User:" + Admin + ";" + wire.Anonymous,
		"default.replication.factor":               fmt.Sprint(nodes),
		"offsets.topic.replication.factor":         fmt.Sprint(nodes),
		"transaction.state.log.replication.factor": fmt.Sprint(nodes),
		"transaction.state.log.min.isr":            "1",
		"offsets.topic.num.partitions":             "3",
		"transaction.state.log.num.partitions":     "3",

		"share.coordinator.state.topic.num.partitions": "3",
		"group.initial.rebalance.delay.ms":             "0",
		"auto.leader.rebalance.enable":                 "false",

		// What requests have stored is read again during the run.
		"log.retention.check.interval.ms":                             "1000",
		"log.cleaner.backoff.ms":                                      "1000",
		"offsets.retention.check.interval.ms":                         "1000",
		"transaction.abort.timed.out.transaction.cleanup.interval.ms": "1000",
	}
}

// client keeps one connection to each endpoint of a cluster.
type client struct {
	cluster Cluster
	conns   map[Endpoint]Conn
	opened  []Conn
}

// conn returns the connection to an endpoint.
func (c *client) conn(to Endpoint) (Conn, error) {
	if conn := c.conns[to]; conn != nil {
		return conn, nil
	}
	conn, err := c.cluster.Dial(to)
	if err != nil {
		return nil, fmt.Errorf("connect to node %d: %w", to.Node, err)
	}
	c.conns[to], c.opened = conn, append(c.opened, conn)
	return conn, nil
}

// disconnect closes the connection to an endpoint.
func (c *client) disconnect(to Endpoint) {
	c.conns[to].Close()
	delete(c.conns, to)
}

// close closes all connections.
func (c *client) close() {
	for _, conn := range c.opened {
		conn.Close()
	}
	c.conns, c.opened = map[Endpoint]Conn{}, nil
}

// roundTrip sends a frame and returns the next one. After an error the connection is closed.
func (c *client) roundTrip(to Endpoint, frame []byte, timeout time.Duration) ([]byte, error) {
	conn, err := c.conn(to)
	if err != nil {
		return nil, err
	}
	conn.Send(frame)
	response, err := conn.Receive(timeout)
	if err != nil {
		c.disconnect(to)
	}
	return response, err
}

// Limits for the requests of Admin.
const (
	adminTimeout  = 30 * time.Second
	adminAttempts = 600
)

// callNode sends a request as Admin, and returns the response if it has no error.
func (c *client) callNode(node int, req kmsg.Request) (kmsg.Response, error) {
	frame, err := c.roundTrip(Endpoint{User: Admin, Node: node}, wire.AppendRequest(nil, 1, Admin, req), adminTimeout)
	if err != nil {
		return nil, err
	}
	resp, _, err := wire.ParseResponse(frame, req)
	if err == nil && wire.ErrorCode(resp) != 0 {
		err = fmt.Errorf("error code %d", wire.ErrorCode(resp))
	}
	return resp, err
}

// call is callNode for some nodes in turn, until one succeeds.
func (c *client) call(req kmsg.Request, nodes ...int) (kmsg.Response, error) {
	var errs []error
	for range adminAttempts {
		errs = errs[:0]
		for _, node := range nodes {
			resp, err := c.callNode(node, req)
			if err == nil {
				return resp, nil
			}
			errs = append(errs, fmt.Errorf("%s at node %d: %w", wire.KeyName(req.Key()), node, err))
		}
		if errors.Is(errors.Join(errs...), ErrTimeout) || c.cluster.Err() != nil {
			break
		}
		c.cluster.Pause()
	}
	return nil, errors.Join(errs...)
}

// allNodes returns the indexes of the nodes.
func (c *client) allNodes() (nodes []int) {
	for node := range c.cluster.Nodes() {
		nodes = append(nodes, node)
	}
	return nodes
}
