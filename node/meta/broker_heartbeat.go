package meta

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
)

// BrokerHeartbeat decides on a broker's heartbeat (API key 63, v0 to v2; KIP-631, Kafka's
// BrokerHeartbeatManager):
//
//	          caught up, no fence wanted
//	fenced ------------------------------> active
//	  ^  ^                                    |    | wants to shut down, leads partitions
//	  |  +---- wants a fence, or expired -----+    v
//	  +------- leads nothing: may stop -------- in controlled shutdown
//
// A broker has caught up when it has replayed its own registration. It may shut down
// (ShouldShutdown) when it is fenced, or when it leads no partition and all other active
// brokers have replayed that. Errors: STALE_BROKER_EPOCH.
func (c *Controller) BrokerHeartbeat(
	now time.Duration, req *kmsg.BrokerHeartbeatRequest,
) ([]Record, *kmsg.BrokerHeartbeatResponse) {
	resp := req.ResponseKind().(*kmsg.BrokerHeartbeatResponse)
	b := c.image.Broker(req.BrokerID)
	if b == nil || b.Epoch != req.BrokerEpoch {
		resp.ErrorCode = kerr.StaleBrokerEpoch.Code
		return nil, resp
	}
	s := c.sessions.renew(now, b)
	s.replayedOffset = max(s.replayedOffset, req.CurrentMetadataOffset)
	s.noteLogEnds(req)
	d := c.draft()
	want := requestedState{
		fence: req.WantFence, shutdown: req.WantShutdown, caughtUp: req.CurrentMetadataOffset >= b.Epoch,
	}
	want.fence = d.updateLogDirs(b.ID, req) || want.fence
	d.updateFullDirs(b.ID, req)
	d.updateStorageMark(b, req)
	resp.ShouldShutdown = d.changeBrokerState(b, s, want)
	c.addVersion(req, resp)
	resp.IsCaughtUp = want.caughtUp
	resp.IsFenced = d.broker(b.ID).Fenced
	if resp.ShouldShutdown {
		// The next process can register at once. If these records are not committed, Expire fences the broker.
		c.sessions.shorten(b.ID, b.Epoch, now)
	}
	return d.records, resp
}

// AddStorageMark lets a heartbeat report the storage mark that follows the confirmed one.
func AddStorageMark(req *kmsg.BrokerHeartbeatRequest, confirmed, next env.UUID) {
	req.UnknownTags.Set(StorageMarkTag, next[:])
	req.UnknownTags.Set(confirmedStorageMarkTag, confirmed[:])
}

// updateStorageMark records the storage mark that a heartbeat reports, if it follows the present one. A delayed
// heartbeat has an earlier one, which the log directories no longer have.
func (d *draft) updateStorageMark(b *Broker, req *kmsg.BrokerHeartbeatRequest) {
	storageMark := storageMarkFrom(&req.UnknownTags, StorageMarkTag)
	follows := storageMarkFrom(&req.UnknownTags, confirmedStorageMarkTag) == b.StorageMark
	if follows && !storageMark.IsZero() && storageMark != b.StorageMark {
		d.addBrokerRecord(&BrokerRegistrationChangeRecord{
			BrokerID: b.ID, BrokerEpoch: b.Epoch, StorageMark: storageMark,
		})
	}
}

// storageMarkFrom returns the storage mark in a tagged field of a request; zero if there
// is none.
func storageMarkFrom(tags *kmsg.Tags, tag uint32) (storageMark env.UUID) {
	tags.Each(func(key uint32, value []byte) {
		if key == tag && len(value) == len(storageMark) {
			storageMark = env.UUID(value)
		}
	})
	return storageMark
}

// requestedState is what a heartbeat reports and asks for.
type requestedState struct{ fence, shutdown, caughtUp bool }

// changeBrokerState moves the broker to its next state, and reports whether it may shut
// down.
func (d *draft) changeBrokerState(b *Broker, s *brokerSession, want requestedState) (mayShutDown bool) {
	switch {
	case b.Fenced && want.shutdown:
		return true
	case b.Fenced:
		if want.caughtUp && !want.fence {
			d.changeRegistration(b, &BrokerRegistrationChangeRecord{Fenced: -1})
		}
		return false
	case b.InControlledShutdown:
		mayShutDown = !d.leadsAnyPartition(b.ID) && d.othersCaughtUp(s)
	case want.shutdown:
		mayShutDown = want.fence || !d.leadsAnyPartition(b.ID)
	}
	switch {
	case mayShutDown, want.fence && !b.InControlledShutdown:
		d.changeRegistration(b, &BrokerRegistrationChangeRecord{Fenced: 1})
	case want.shutdown && !b.InControlledShutdown:
		d.changeRegistration(b, &BrokerRegistrationChangeRecord{InControlledShutdown: 1})
	}
	return mayShutDown
}

// changeRegistration changes a registration and the partitions that depend on it.
func (d *draft) changeRegistration(b *Broker, change *BrokerRegistrationChangeRecord) {
	change.BrokerID, change.BrokerEpoch = b.ID, b.Epoch
	d.addBrokerRecord(change)
	d.updatePartitionsOf([]int32{b.ID}, nil)
}

// leadsAnyPartition reports whether the broker leads a partition.
func (d *draft) leadsAnyPartition(id int32) bool {
	for t := range d.image.Topics() {
		if slices.ContainsFunc(t.Partitions, func(p Partition) bool { return d.partition(t, &p).Leader == id }) {
			return true
		}
	}
	return false
}

// othersCaughtUp reports whether all active brokers have replayed that this one leads no
// partition.
func (d *draft) othersCaughtUp(s *brokerSession) bool {
	if s.shutdownOffset < 0 {
		s.shutdownOffset = d.image.Version()
	}
	for _, other := range d.allBrokers() {
		if !other.Active() {
			continue
		}
		if of := d.sessions.find(other.ID, other.Epoch); of == nil || of.replayedOffset < s.shutdownOffset {
			return false
		}
	}
	return true
}
