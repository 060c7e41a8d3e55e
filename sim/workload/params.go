package workload

import (
	"strconv"
	"time"

	"odradek/sim/cluster"
)

// Params are the parameters of all clients of a run.
type Params struct {
	Length        time.Duration // of the phase with clients and faults
	Topics        int
	Partitions    int32         // of each topic
	SegmentBytes  int64         // segment.bytes
	IndexInterval int64         // index.interval.bytes
	Retention     time.Duration // retention.ms; 0: unlimited
	SlowReaders   int           // one client connection in this many reads slowly; 0: none
	List
}

// Conditions are what workloads must know about the cluster and the faults of their run.
type Conditions struct {
	Cluster           cluster.Params
	Small             bool // the run has only the basic workloads, and those that are forced
	LosesStorage      bool // nodes may lose disks or files
	LosesMetadata     bool // committed changes of the metadata are lost
	ExceedsGuarantees bool // committed records may be lost
	FlipsRecords      bool // bits of records flip, also those of leader epochs, which no checksum covers
	LosesQuorum       bool // most voters lose their storage, and all nodes are stopped for a recovery
	EndsUncleanly     bool // that restart follows a crash or a power cut
	KeepsRecords      bool // the checks need logs that begin at offset 0
	HasLatentDamage   bool // files may be damaged after the faults have ended, because no node has read them yet
	Restarts          bool // all nodes are restarted after the faults have ended
}

// TopicConfigs returns the configuration of the run's topics: names and values in turn.
func (k Params) TopicConfigs(c cluster.Params) []string {
	all := []string{
		"internal.segment.bytes", strconv.FormatInt(k.SegmentBytes, 10),
		"index.interval.bytes", strconv.FormatInt(k.IndexInterval, 10),
	}
	all = append(all, k.Formats.topicConfigs()...)
	if c.Brokers > 1 {
		all = append(all, "min.insync.replicas", strconv.Itoa(c.MinISR))
	}
	if k.Retention > 0 && k.Expiry.LogBytes > 0 {
		all = append(all, "retention.bytes", strconv.FormatInt(k.Expiry.LogBytes, 10))
	}
	if k.Retention > 0 && k.Retention != DefaultRetention {
		all = append(all, "retention.ms", strconv.FormatInt(k.Retention.Milliseconds(), 10))
	}
	return all
}

// Outage is the fault during which progress is checked. The zero value means that there is no such check.
type Outage struct {
	Node     int  // index of a broker, modulo their count
	Dir      int  // number of its log directory, from 1, modulo their count
	IsFull   bool // the directory fills up
	Hangs    bool `json:",omitzero"` // the directory hangs; with neither of the two it fails
	Restarts bool // the process of the node is replaced during the fault
}

// TopicPrefix is the prefix of the names of the topics that all workloads share.
const TopicPrefix = "topic-"

// KeepsStorage reports whether records are safe even in a partition with one replica.
func (c Conditions) KeepsStorage() bool {
	return !c.LosesStorage && !c.LosesQuorum && !c.HasLatentDamage
}

// HasShortRetention reports whether retention.ms is so short that the final checks can wait for it.
func (k Params) HasShortRetention() bool { return k.Retention > 0 && k.Retention < 2*time.Second }
