package config

// networkKeys configure listeners, connections and requests.
var networkKeys = []Key{
	{
		"advertised.listeners", list, nil, notEmpty, Supported,
		"Addresses that are announced to clients and other nodes, in the form of listeners. Default: listeners.",
	},
	{
		"connection.failed.authentication.delay.ms", integer, new("100"), atLeast(0), Supported,
		"Delay before a connection is closed whose authentication failed.",
	},
	{"connections.max.idle.ms", long, new("600000"), nil, Supported,
		"Time without traffic after which a connection is closed."},
	{
		"delete.records.purgatory.purge.interval.requests", integer, new("1"), nil, 0,
		"Number of DeleteRecords requests after which completed ones are removed from memory.",
	},
	{"early.start.listeners", list, nil, noEmptyElements, 0,
		"Listeners that accept connections before the authorizer is ready."},
	{"fetch.max.bytes", integer, new("57671680"), atLeast(1024), Supported, "Most bytes of one fetch response."},
	{
		"fetch.purgatory.purge.interval.requests", integer, new("1000"), nil, 0,
		"Number of fetches after which completed ones are removed from memory.",
	},
	{"inter.broker.listener.name", text, nil, nil, Supported,
		"Name of the listener for communication between brokers."},
	{
		"listener.security.protocol.map", text,
		new("SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT"), nil, Supported,
		"The security protocol of each listener, as name:protocol.",
	},
	{
		"listeners", list, new("PLAINTEXT://:9092"), notEmpty, Supported,
		"Addresses on which the node listens, as name://host:port, separated by commas. " +
			"Without a host it listens on all interfaces.",
	},
	{"max.connection.creation.rate", integer, new(maxInt), atLeast(0), Supported | ClusterWide,
		"New connections per second."},
	{
		"max.connections", integer, new(maxInt), atLeast(0), Supported | ClusterWide | StaticOnly,
		"Maximum number of client connections of the node.",
	},
	{
		"max.connections.per.ip", integer, new(maxInt), atLeast(0), Supported | ClusterWide | StaticOnly,
		"Maximum number of connections from one IP address.",
	},
	{
		"max.connections.per.ip.overrides", text, new(""), nil, Supported | ClusterWide | StaticOnly,
		"Exceptions to max.connections.per.ip, as address:number.",
	},
	{
		"max.incremental.fetch.session.cache.slots", integer, new("1000"), atLeast(0), Supported,
		"Maximum number of incremental fetch sessions.",
	},
	{
		"max.request.partition.size.limit", integer, new("2000"), atLeast(1), 0,
		"Maximum number of partitions in one request.",
	},
	{"num.network.threads", integer, new("3"), atLeast(1), ClusterWide, "Threads for the network, for each listener."},
	{
		"producer.purgatory.purge.interval.requests", integer, new("1000"), nil, 0,
		"Number of produce requests after which completed ones are removed from memory.",
	},
	{
		"queued.max.request.bytes", long, new("-1"), nil, Supported,
		"Memory for the requests and the unread responses of all clients; -1 for 256 MiB, " +
			"or twice socket.request.max.bytes if that is more.",
	},
	{"queued.max.requests", integer, new("500"), atLeast(1), 0,
		"Number of queued requests above which no more are read."},
	{"request.timeout.ms", integer, new("30000"), nil, 0, "How long a request to another node may take."},
	{
		"security.inter.broker.protocol", text, new("PLAINTEXT"),
		oneOf("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"), Supported,
		"Security protocol between brokers, if inter.broker.listener.name is not set.",
	},
	{
		"socket.connection.setup.timeout.max.ms", long, new("30000"), nil, 0,
		"Timeout for connecting to another node after several failures.",
	},
	{
		"socket.connection.setup.timeout.ms", long, new("10000"), nil, 0,
		"Timeout for connecting to another node.",
	},
	{"socket.listen.backlog.size", integer, new("50"), atLeast(1), 0,
		"Maximum number of connections that wait to be accepted."},
	{
		"socket.receive.buffer.bytes", integer, new("102400"), nil, Supported,
		"Size of a socket's receive buffer; -1 leaves it to the system.",
	},
	{"socket.request.max.bytes", integer, new("104857600"), atLeast(1), Supported, "Most bytes of one request."},
	{
		"socket.send.buffer.bytes", integer, new("102400"), nil, Supported,
		"Size of a socket's send buffer; -1 leaves it to the system.",
	},
}
