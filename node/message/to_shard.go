package message

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/machine"
	"odradek/node/meta"
)

// Shard is a shard of this node, as the controller sees it.
type Shard interface {
	machine.Receiver

	// Replay applies a change of the metadata. The shard confirms it with Replayed.
	Replay(Change)
	// DescribeConfigs returns configurations with their dynamic values.
	DescribeConfigs(*kmsg.DescribeConfigsRequest) kmsg.Response
	// SlowDirs returns the log directories in which disk operations of the shard are overdue.
	SlowDirs() []string
	// LogEnds returns the ends of those logs that the shard has, once they are open.
	LogEnds([]meta.PartitionKey) []meta.LogEnd
	// SetMetadataStale sets whether clients must get their metadata from other nodes.
	SetMetadataStale(bool)
	// Stop closes the connections and logs.
	Stop(reply func(StopReport))
}

// Change is a change of the metadata: committed records, or a snapshot.
type Change struct {
	Startup    *logdir.Startup // only in the first change
	IsSnapshot bool            // the records are a snapshot that replaces all metadata
	First      int64           // offset of the first record
	Records    []meta.Record
	Cause      *env.Cause // known only on the active controller
}

// Receive passes the change to the shard.
func (ch Change) Receive(s Shard, _ int) { s.Self().Out.For(ch.Cause, func() { s.Replay(ch) }) }

// DescribeConfigsRequest asks a shard to describe configurations.
type DescribeConfigsRequest struct{ Req *kmsg.DescribeConfigsRequest }

// Serve replies with the configurations.
func (q DescribeConfigsRequest) Serve(s Shard, _ int, reply func(kmsg.Response)) {
	reply(s.DescribeConfigs(q.Req))
}

// DiskCheckRequest asks a shard for the log directories whose disks do not keep up.
type DiskCheckRequest struct{}

// Serve replies at once. A shard that hangs does not reply.
func (DiskCheckRequest) Serve(s Shard, _ int, reply func([]string)) { reply(s.SlowDirs()) }

// LogEndsRequest asks a shard for the ends of those of these logs that it has.
type LogEndsRequest struct{ Keys []meta.PartitionKey }

// Serve replies at once.
func (q LogEndsRequest) Serve(s Shard, _ int, reply func([]meta.LogEnd)) { reply(s.LogEnds(q.Keys)) }

// MetadataStale tells the shards whether the metadata of this node are outdated, because its disk is full.
type MetadataStale bool

// Receive passes the state to the shard.
func (m MetadataStale) Receive(s Shard, _ int) { s.SetMetadataStale(bool(m)) }

// StopRequest asks a shard to stop.
type StopRequest struct{}

// Serve replies when the shard has stopped.
func (StopRequest) Serve(s Shard, _ int, reply func(StopReport)) { s.Stop(reply) }
