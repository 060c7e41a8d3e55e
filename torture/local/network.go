package local

import (
	"context"
	"net"
	"sync"
	"time"
)

// network is a TCP proxy in front of each listener of a cluster. All nodes dial the same advertised address, so a
// proxy that knows only its own node, like Toxiproxy, cannot cut the connections that a node opens. This one asks
// the kernel which process has dialed.
type network struct {
	ctx     context.Context
	stop    context.CancelFunc
	all     sync.WaitGroup
	dialers dialers

	mu      sync.Mutex
	changed sync.Cond
	faults  map[int]networkFault // by node id
}

type networkFault struct {
	kind  string
	since time.Time
}

// route describes a connection.
type route struct {
	from   func() int // returns a node id, or client; the first call is expensive
	to     int
	opened time.Time
}

const (
	client = 0

	// latency is what the fault Delay adds in each direction.
	latency = 300 * time.Millisecond
)

func newNetwork() *network {
	n := &network{dialers: dialers{pids: map[int]int{}}, faults: map[int]networkFault{}}
	n.changed.L = &n.mu
	n.ctx, n.stop = context.WithCancel(context.Background())
	return n
}

// proxy starts a proxy for each address, and returns their addresses. addrs[i] belongs to the node i%nodes + 1.
func (n *network) proxy(addrs []string, nodes int) (proxies []string, _ error) {
	targets := map[string]bool{}
	for _, addr := range addrs {
		targets[addr] = true
	}
	for len(proxies) < len(addrs) {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		if targets[l.Addr().String()] { // the port is free only until its node starts
			defer l.Close()
			continue
		}
		i := len(proxies)
		proxies = append(proxies, l.Addr().String())
		context.AfterFunc(n.ctx, func() { _ = l.Close() })
		n.all.Go(func() { n.accept(l, i%nodes+1, addrs[i]) })
	}
	return proxies, nil
}

func (n *network) accept(l net.Listener, node int, addr string) {
	for n.ctx.Err() == nil {
		if in, err := l.Accept(); err == nil {
			n.all.Go(func() { n.serve(in.(*net.TCPConn), node, addr) })
		}
	}
}

// serve connects a dialer to a node, until both have closed.
func (n *network) serve(in *net.TCPConn, node int, addr string) {
	defer in.Close()
	r := route{to: node, opened: time.Now()}
	out, err := new(net.Dialer).DialContext(n.ctx, "tcp", addr)
	if err != nil {
		return
	}
	defer out.Close()
	defer context.AfterFunc(n.ctx, func() { _, _ = in.Close(), out.Close() })()
	dialed := portPair{in.RemoteAddr().(*net.TCPAddr).Port, in.LocalAddr().(*net.TCPAddr).Port}
	r.from = sync.OnceValue(func() int { return n.dialers.find(dialed, r.opened) })
	var requests sync.WaitGroup
	requests.Go(func() { n.forward(r, in, out.(*net.TCPConn)) })
	n.forward(r, out.(*net.TCPConn), in)
	requests.Wait()
}

// forward copies one direction of a connection, including its end.
func (n *network) forward(r route, from, to *net.TCPConn) {
	buffer := make([]byte, 64<<10)
	for {
		size, err := from.Read(buffer)
		n.awaitPassage(r)
		if err != nil {
			_ = to.CloseWrite() // the receiver may have closed, too
			return
		}
		if _, err := to.Write(buffer[:size]); err != nil {
			return // reading from the receiver fails as well, and ends the other direction
		}
	}
}

// awaitPassage waits for as long as the faults hold back data on a connection.
func (n *network) awaitPassage(r route) {
	n.mu.Lock()
	hasFaults := len(n.faults) > 0
	n.mu.Unlock()
	if !hasFaults || r.from() == r.to {
		return
	}
	n.mu.Lock()
	for n.isBlocked(r) && n.ctx.Err() == nil {
		n.changed.Wait()
	}
	isDelayed := n.faults[r.from()].kind == Delay || n.faults[r.to].kind == Delay
	n.mu.Unlock()
	if isDelayed {
		time.Sleep(latency)
	}
}

func (n *network) isBlocked(r route) bool {
	from, to := n.faults[r.from()], n.faults[r.to]
	switch {
	case from.kind == Isolate || to.kind == Isolate:
		return true
	case r.from() == client:
		return to.kind == Stall && r.opened.Before(to.since)
	}
	return (from.kind == Partition) != (to.kind == Partition)
}

// setFault replaces the fault of nodes; "" is none.
func (n *network) setFault(kind string, nodes ...int32) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, node := range nodes {
		n.faults[int(node)] = networkFault{kind, time.Now()}
		if kind == "" {
			delete(n.faults, int(node))
		}
	}
	n.changed.Broadcast()
}

// close closes all listeners and connections.
func (n *network) close() {
	n.stop()
	n.setFault("") // wakes the connections that are blocked
	n.all.Wait()
}

// portPair identifies a connection on loopback.
type portPair struct{ from, to int }

// dialers finds the node that has opened a connection.
type dialers struct {
	mu      sync.Mutex
	pids    map[int]int // by node id
	sockets map[portPair]int
	listed  time.Time // when the listing of sockets began
}

func (d *dialers) setProcess(node, pid int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.pids[node] = pid
}

// find returns a node id, or client. A listing of all sockets takes milliseconds, so it serves all connections that
// were opened before it.
func (d *dialers) find(connection portPair, opened time.Time) int {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.listed.Before(opened) {
		d.listed = time.Now()
		d.sockets = findSockets(d.pids)
	}
	return d.sockets[connection]
}
