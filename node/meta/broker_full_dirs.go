package meta

import (
	"encoding/binary"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
)

// A replica on a full disk takes no records. It leaves the ISR, and with it the leadership, if the other members
// suffice to commit records. Otherwise nothing changes: no leader could take records, and the present one serves
// reads and deletions. Kafka takes a full log directory offline instead.

// Tagged fields that Odradek adds to BrokerHeartbeat.
const (
	scarceDirsTag    = 20050 // ids of 16 bytes
	exhaustedDirsTag = 20051 // the same
	versionTag       = 20053 // empty in a request, an int64 in a response
)

// fullDirsTag is the tagged field of records with FullDirs.
const fullDirsTag = 20050

// FullDirs are the log directories of a broker whose disks are full, or stalled: both take no records.
type FullDirs struct {
	Scarce    []env.UUID // take no records of clients
	Exhausted []env.UUID // those of Scarce that take no records of coordinators either
}

// AddTo adds the directories to a heartbeat.
func (f FullDirs) AddTo(req *kmsg.BrokerHeartbeatRequest) {
	if len(f.Scarce) > 0 {
		req.UnknownTags.Set(scarceDirsTag, joinIDs(f.Scarce))
		req.UnknownTags.Set(exhaustedDirsTag, joinIDs(f.Exhausted))
	}
}

func (f *FullDirs) isEmpty() bool { return len(f.Scarce)+len(f.Exhausted) == 0 }

func (f *FullDirs) fields(c *codec) {
	c.uuids(&f.Scarce)
	c.uuids(&f.Exhausted)
}

// updateFullDirs records the full directories that a heartbeat reports, and updates the broker's partitions.
func (d *draft) updateFullDirs(id int32, req *kmsg.BrokerHeartbeatRequest) {
	b := d.broker(id)
	full := FullDirs{
		Scarce:    intersection(b.LogDirs, idsInTag(&req.UnknownTags, scarceDirsTag)),
		Exhausted: intersection(b.LogDirs, idsInTag(&req.UnknownTags, exhaustedDirsTag)),
	}
	if !slices.Equal(full.Scarce, b.FullDirs.Scarce) || !slices.Equal(full.Exhausted, b.FullDirs.Exhausted) {
		d.changeRegistration(b, &BrokerRegistrationChangeRecord{FullDirs: &full})
	}
}

// isFull reports whether a log directory takes no records of a topic. An unknown directory is full if all are.
func (b *Broker) isFull(dir env.UUID, topic string) bool {
	full := b.FullDirs.Scarce
	if len(full) > 0 && HasCoordinators(topic) {
		full = b.FullDirs.Exhausted
	}
	if len(full) > 0 && isUnknownDir(dir) {
		return len(difference(b.LogDirs, full)) == 0
	}
	return slices.Contains(full, dir)
}

// IsInFullDir reports whether the broker's replica of a topic's partition has no room for records.
func (p *Partition) IsInFullDir(b *Broker, topic string) bool {
	dir, _ := p.DirOf(b.ID)
	return b.isFull(dir, topic)
}

// withoutFullReplicas returns an ISR without the replicas on full disks, if at least min.insync.replicas available
// ones remain. Otherwise it returns the whole ISR.
func (d *draft) withoutFullReplicas(t *Topic, s *partitionState, isr []int32) []int32 {
	isFull := func(id int32) bool {
		b := d.broker(id)
		return b != nil && b.isFull(s.dirOf(id), t.Name)
	}
	if !slices.ContainsFunc(isr, isFull) {
		return isr
	}
	others := slices.DeleteFunc(slices.Clone(isr), func(id int32) bool {
		return isFull(id) || !d.isAvailable(s, id) || slices.Contains(s.lostReplicas, id)
	})
	if len(others) < d.minISR(t, s.replicas) {
		return isr
	}
	return others
}

// RequestVersion lets a heartbeat ask for the metadata version of the active controller.
func RequestVersion(req *kmsg.BrokerHeartbeatRequest) { req.UnknownTags.Set(versionTag, nil) }

// addVersion adds the metadata version to the response to a heartbeat that asks for it.
func (c *Controller) addVersion(req *kmsg.BrokerHeartbeatRequest, resp *kmsg.BrokerHeartbeatResponse) {
	req.UnknownTags.Each(func(key uint32, _ []byte) {
		if key == versionTag {
			resp.UnknownTags.Set(versionTag, binary.BigEndian.AppendUint64(nil, uint64(c.image.Version())))
		}
	})
}

// VersionIn returns the metadata version in the response to a heartbeat; -1 if it has none.
func VersionIn(resp *kmsg.BrokerHeartbeatResponse) int64 {
	version := int64(-1)
	resp.UnknownTags.Each(func(key uint32, value []byte) {
		if key == versionTag && len(value) == 8 {
			version = int64(binary.BigEndian.Uint64(value))
		}
	})
	return version
}
