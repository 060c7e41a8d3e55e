package host

import (
	"net"
	"net/netip"
	"time"

	"odradek/node/env"
	"odradek/node/host/logs"
	"odradek/node/host/security"
	"odradek/node/wire"
)

// Listener is an address on which the node listens. With port 0 the system selects a free port,
// which Config.OnReady reports.
type Listener struct {
	Name string // for instance PLAINTEXT
	Addr string // host:port
	// Advertised is the host:port that clients get in metadata, for advertisedWatch; "": none.
	Advertised string
	// Controller is set for the listeners named in controller.listener.names. Their connections go to
	// machine 0. They are accepted from the start, because the node may need other controllers to
	// become ready. They have limits for memory and connections of their own.
	Controller bool
	// InterBroker is set for the listener that other brokers connect to. See conn_evict.go.
	InterBroker bool
}

// Config is the configuration of Run. Fields that are zero get the default in their comment.
type Config struct {
	Listeners   []Listener
	FrameLimits wire.FrameLimits // default: wire.DefaultFrameLimits

	Security         *security.Node // default: plain text
	HandshakeTimeout time.Duration  // for the TLS handshake and the login of a client; default: 30 s

	MaxConnections      int // max.connections: further ones wait in the backlog. 0: unlimited
	MaxConnectionsPerIP int // max.connections.per.ip: further ones are closed. 0: unlimited
	// ConnectionsByIP is max.connections.per.ip.overrides. If it has entries, a MaxConnectionsPerIP of 0 allows
	// no connection from other addresses.
	ConnectionsByIP map[netip.Addr]int

	IdleTimeout   time.Duration // connections.max.idle.ms; default: 10 minutes
	WriteTimeout  time.Duration // for the client to read what is sent; default: 1 minute
	ClientMemory  int           // queued.max.request.bytes; default: 256 MiB
	SendBuffer    int           // socket.send.buffer.bytes; 0 or less: the system's
	ReceiveBuffer int           // socket.receive.buffer.bytes; 0 or less: the system's

	Dirs  []string  // the log directories, and that of the metadata log; see logDir
	Locks *DirLocks // of Dirs; may be nil

	DiskWorkers     int           // parallel disk operations of each machine in each directory; default: 16
	FileSystem      FileSystem    // default: that of the operating system
	MaxDescriptors  int           // file descriptors, for files and connections; default: RLIMIT_NOFILE
	Network         Network       // default: TCP
	ShutdownTimeout time.Duration // from Shutdown until the node is stopped by force; default: 10 s
	StallTimeout    time.Duration // after which a step or a disk operation counts as stalled; default: 3 s

	ConnectHintDelay time.Duration // until a client that only requests metadata is logged; default: 5 s

	Store ObjectStore // Run does not close it. nil: every env.Store fails

	StepTimes *StepTimes // receives the longest steps
	Monitor   *Monitor   // gets access to the running node

	// Log writes a log message. It is called from many goroutines. nil: messages are dropped.
	Log func(env.Level, string)
	// Loggers gets the messages of machines instead of Log, and changes of levels. It may be nil.
	Loggers *logs.Writer
	// OnReady is called once, when the node accepts clients, with the addresses of all listeners
	// in their order.
	OnReady func(addrs []net.Addr)
}

// withDefaults replaces zero fields by their defaults.
func (c Config) withDefaults() Config {
	if c.FrameLimits == (wire.FrameLimits{}) {
		c.FrameLimits = wire.DefaultFrameLimits
	}
	if c.FileSystem == nil {
		c.FileSystem = osFileSystem{}
	}
	if c.Network == nil {
		c.Network = tcpNetwork{c.SendBuffer, c.ReceiveBuffer}
	}
	if c.Log == nil {
		c.Log = func(env.Level, string) {}
	}
	c.MaxDescriptors = valueOr(c.MaxDescriptors, descriptorLimit())
	if c.StepTimes == nil {
		c.StepTimes = &StepTimes{}
	}
	if c.OnReady == nil {
		c.OnReady = func([]net.Addr) {}
	}
	if c.Security == nil {
		c.Security = &security.Node{}
	}
	c.HandshakeTimeout = valueOr(c.HandshakeTimeout, 30*time.Second)
	c.ClientMemory = valueOr(c.ClientMemory, 256<<20)
	c.DiskWorkers = valueOr(c.DiskWorkers, 16)
	c.IdleTimeout = valueOr(c.IdleTimeout, 10*time.Minute)
	c.WriteTimeout = valueOr(c.WriteTimeout, time.Minute)
	c.ShutdownTimeout = valueOr(c.ShutdownTimeout, 10*time.Second)
	c.ConnectHintDelay = valueOr(c.ConnectHintDelay, 5*time.Second)
	c.StallTimeout = valueOr(c.StallTimeout, 3*time.Second)
	return c
}

// valueOr returns the first argument if it is positive, and else the default.
func valueOr[T int | time.Duration](value, defaultValue T) T {
	if value > 0 {
		return value
	}
	return defaultValue
}
