package wire

import (
	"time"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// backupTag is a tagged field of DescribeLogDirs with which commands read the state of the backup from a broker. In the
// request it is empty, or has one byte to start the uploads. A broker without a store leaves it out of the response:
//
//	failure string | damaged ranges int32 | metadata end, version, saved version int64 | lag in ms int64 | row ...
//	row: topic string | topic id 16 bytes | partition, leader epoch int32 | is backed up, has failed bool |
//	     high watermark, saved end, producer id, open from int64
const backupTag = 20063

// maxFailureBytes is the length to which StoreStatus.Failure is cut.
const maxFailureBytes = 1000

// StoreStatus is what a node knows about the object store as a whole.
type StoreStatus struct {
	Failure       string // why the store cannot be used; "": it can
	DamagedRanges int32
	MetadataEnd   int64         // the offset up to which the node has replayed the metadata log
	Version       int64         // of the metadata that it has replayed
	SavedVersion  int64         // of the metadata that the store has at least; -1: unknown
	Lag           time.Duration // the age of the oldest committed change that the store lacks
}

// PartitionBackup is what the elected leader of a partition knows about its backup.
type PartitionBackup struct {
	Topic              string
	TopicID            [16]byte
	Index, LeaderEpoch int32
	IsBackedUp         bool  // by the configs of the topic
	HasFailed          bool  // its last work on the store
	HighWatermark      int64 // -1: the leader does not know yet what is committed
	SavedEnd           int64 // a restore lacks no record before this offset

	ProducerID, OpenFrom int64 // of the oldest open transaction; -1: there is none
}

// BackupStatus is the response of a broker.
type BackupStatus struct {
	StoreStatus
	Partitions []PartitionBackup
}

// NewBackupRequest returns a request for a BackupStatus. flushes makes the broker upload all committed records now.
func NewBackupRequest(flushes bool) *kmsg.DescribeLogDirsRequest {
	req := &kmsg.DescribeLogDirsRequest{Version: 4, Topics: []kmsg.DescribeLogDirsRequestTopic{}}
	var field []byte
	if flushes {
		field = []byte{1}
	}
	req.UnknownTags.Set(backupTag, field)
	return req
}

// ParseBackupRequest reports whether a request is one of NewBackupRequest, and returns the argument of that.
func ParseBackupRequest(req *kmsg.DescribeLogDirsRequest) (isBackup, flushes bool) {
	field, found := TaggedField(&req.UnknownTags, backupTag)
	return found, len(field) > 0
}

var mayFlushBackup = wholeRequest("ALTER on CLUSTER to flush the backup",
	func(client Permissions, req *kmsg.DescribeLogDirsRequest) *kerr.Error {
		if _, flushes := ParseBackupRequest(req); flushes {
			return require(client, ClusterAction(opAlter))
		}
		return nil
	})

// Response returns the response with the status.
func (s *BackupStatus) Response() *kmsg.DescribeLogDirsResponse {
	b := kbin.AppendString(nil, s.Failure[:min(len(s.Failure), maxFailureBytes)])
	b = kbin.AppendInt32(b, s.DamagedRanges)
	for _, n := range [...]int64{s.MetadataEnd, s.Version, s.SavedVersion, s.Lag.Milliseconds()} {
		b = kbin.AppendInt64(b, n)
	}
	for _, p := range s.Partitions {
		b = kbin.AppendUuid(kbin.AppendString(b, p.Topic), p.TopicID)
		b = kbin.AppendInt32(kbin.AppendInt32(b, p.Index), p.LeaderEpoch)
		b = kbin.AppendBool(kbin.AppendBool(b, p.IsBackedUp), p.HasFailed)
		for _, n := range [...]int64{p.HighWatermark, p.SavedEnd, p.ProducerID, p.OpenFrom} {
			b = kbin.AppendInt64(b, n)
		}
	}
	resp := kmsg.NewPtrDescribeLogDirsResponse()
	resp.UnknownTags.Set(backupTag, b)
	return resp
}

// BackupStatusOf returns the status in a response, or nil if it is missing or malformed.
func BackupStatusOf(resp *kmsg.DescribeLogDirsResponse) *BackupStatus {
	field, _ := TaggedField(&resp.UnknownTags, backupTag)
	r := kbin.Reader{Src: field}
	s := &BackupStatus{StoreStatus: StoreStatus{
		r.String(), r.Int32(), r.Int64(), r.Int64(), r.Int64(), time.Duration(r.Int64()) * time.Millisecond,
	}}
	for len(r.Src) > 0 && r.Ok() {
		s.Partitions = append(s.Partitions, PartitionBackup{
			r.String(), r.Uuid(), r.Int32(), r.Int32(), r.Bool(), r.Bool(), r.Int64(), r.Int64(), r.Int64(), r.Int64(),
		})
	}
	if !r.Ok() {
		return nil
	}
	return s
}
