package meta

import (
	"bytes"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/probe"
)

// RegisterBroker decides on the registration of a broker process (API key 62, v0 to v4;
// KIP-631, Kafka's ClusterControlManager). epoch is the new broker epoch, which is greater
// than all before: the offset that the first record will have. The broker is fenced until
// its first heartbeat.
//
// Replicas in the UntrustedStorage of the request, and in a sole directory that is new, have lost their
// storage: the same decision removes them from the ISR and ELR (see recordStorageLoss). For other directories that
// are missing see relocateMissingReplicas. All other replicas stay eligible, whether the shutdown was clean or not.
//
// A process that registers again, because the response was lost, gets the same epoch.
// Errors: INCONSISTENT_CLUSTER_ID, INVALID_REGISTRATION, UNSUPPORTED_VERSION,
// DUPLICATE_BROKER_REGISTRATION (another process has this id, and its session has not
// expired).
func (c *Controller) RegisterBroker(
	now time.Duration, req *kmsg.BrokerRegistrationRequest, epoch int64,
) ([]Record, *kmsg.BrokerRegistrationResponse) {
	old := c.image.Broker(req.BrokerID)
	isRetry := old != nil && old.Incarnation == req.IncarnationID
	if old != nil && !isRetry && !old.InControlledShutdown && c.sessions.isLive(now, old) {
		return registrationError(req, kerr.DuplicateBrokerRegistration)
	}
	if err := c.checkRegistration(req); err != nil {
		return registrationError(req, err)
	}
	probe.When(isRetry && !old.Fenced, "meta: a broker in service registers again")
	reg := newRegisterRecord(req, epoch)
	reg.Fenced = true
	untrustedDirs := c.untrustedDirsOf(req)
	if isRetry {
		reg.BrokerEpoch, reg.Fenced, reg.InControlledShutdown = old.Epoch, old.Fenced, old.InControlledShutdown
		reg.CordonedLogDirs, reg.StorageMark = old.CordonedLogDirs, old.StorageMark
		reg.FullDirs, reg.MissingDirs = old.FullDirs, old.MissingDirs
		if bytes.Equal(Encode(nil, reg), Encode(nil, old.record())) {
			return registrationResponse(req, reg, nil)
		}
		// The first request had them, and the replicas may have caught up since.
		untrustedDirs = func(*Topic) []env.UUID { return nil }
	}
	return registrationResponse(req, reg, c.register(reg, old, untrustedDirs))
}

// RegisterStandalone registers the broker of a node that is the cluster's only controller.
// No other process can have its id, and there are no heartbeats, so the broker is active at
// once. Partitions that it led get a new leader epoch, because another process led them
// before. The broker has no session until Activate or a heartbeat starts one.
func (c *Controller) RegisterStandalone(
	req *kmsg.BrokerRegistrationRequest, epoch int64,
) ([]Record, *kmsg.BrokerRegistrationResponse) {
	if err := c.checkRegistration(req); err != nil {
		return registrationError(req, err)
	}
	reg := newRegisterRecord(req, epoch)
	return registrationResponse(req, reg, c.register(reg, c.image.Broker(req.BrokerID), c.untrustedDirsOf(req)))
}

// register returns the record of a registration and the changes of partitions that follow.
func (c *Controller) register(reg *RegisterBrokerRecord, old *Broker, untrustedDirs func(*Topic) []env.UUID) []Record {
	if old != nil && reg.StorageMark.IsZero() {
		reg.StorageMark = old.StorageMark
	}
	if old != nil && reg.BrokerEpoch != old.Epoch {
		reg.CordonedLogDirs = old.CordonedAmong(reg.LogDirs)
	}
	reg.MissingDirs = c.image.missingDirs(reg, old)
	d := c.draft()
	probe.When(old != nil && len(old.CordonedLogDirs) > 0, "meta: a cordoned broker registers")
	d.addBrokerRecord(reg)
	restarted := old == nil || old.Epoch != reg.BrokerEpoch
	d.updatePartitionsOf([]int32{reg.BrokerID}, func(t *Topic, p *Partition, next *partitionState) {
		next.recordStorageLoss(reg, old, untrustedDirs(t))
		next.newLeaderEpoch = restarted && p.Leader == reg.BrokerID
	})
	if c.image.Finalized(TestLevel) {
		return append(d.records, &testRecord{})
	}
	return d.records
}

// CordonedAmong returns CordonedLogDirs for the broker with other log directories, until its next heartbeat. A broker
// that is cordoned as a whole stays so, even without directories.
func (b *Broker) CordonedAmong(dirs []env.UUID) (cordoned []env.UUID) {
	isWhole := b.isCordoned()
	if isWhole && len(dirs) == 0 {
		return b.CordonedLogDirs
	}
	for _, dir := range dirs {
		if isWhole || slices.Contains(b.CordonedLogDirs, dir) {
			cordoned = append(cordoned, dir)
		}
	}
	return cordoned
}

// registrationResponse returns the records with a successful response.
func registrationResponse(
	req *kmsg.BrokerRegistrationRequest, reg *RegisterBrokerRecord, records []Record,
) ([]Record, *kmsg.BrokerRegistrationResponse) {
	resp := req.ResponseKind().(*kmsg.BrokerRegistrationResponse)
	resp.BrokerEpoch = reg.BrokerEpoch
	return records, resp
}

// registrationError returns a response with an error, and no records.
func registrationError(
	req *kmsg.BrokerRegistrationRequest, err *kerr.Error,
) ([]Record, *kmsg.BrokerRegistrationResponse) {
	resp := req.ResponseKind().(*kmsg.BrokerRegistrationResponse)
	resp.ErrorCode, resp.BrokerEpoch = err.Code, -1
	return nil, resp
}

// maxBrokerItems is the greatest number of log directories, listeners or features of a broker.
const maxBrokerItems = 1000

// checkRegistration returns the error with which a registration is refused.
func (c *Controller) checkRegistration(req *kmsg.BrokerRegistrationRequest) *kerr.Error {
	switch {
	case req.ClusterID != c.image.ClusterID:
		return kerr.InconsistentClusterID
	case req.IsMigratingZkBroker:
		return kerr.BrokerIDNotRegistered
	case req.BrokerID < 0 || max(len(req.LogDirs), len(req.Listeners), len(req.Features)) > maxBrokerItems:
		return kerr.InvalidRegistration
	case !c.hasValidDirs(req):
		return kerr.InvalidRegistration
	case !c.supportsFinalizedFeatures(req):
		return kerr.UnsupportedVersion
	}
	return nil
}

// hasValidDirs reports whether the request has log directories, each once, and none of
// another broker.
func (c *Controller) hasValidDirs(req *kmsg.BrokerRegistrationRequest) bool {
	for i, dir := range req.LogDirs {
		if isReservedDir(dir) || slices.Contains(req.LogDirs[:i], dir) {
			return false
		}
		for b := range c.image.Brokers() {
			if b.ID != req.BrokerID && slices.Contains(b.LogDirs, env.UUID(dir)) {
				return false
			}
		}
	}
	return len(req.LogDirs) > 0
}

// supportsFinalizedFeatures reports whether the broker supports the finalized levels of all
// features.
func (c *Controller) supportsFinalizedFeatures(req *kmsg.BrokerRegistrationRequest) bool {
	for f := range c.image.FinalizedFeatures() {
		supported := FeatureRange{Name: f.Name}
		for i := range req.Features {
			if r := &req.Features[i]; r.Name == f.Name {
				supported = FeatureRange{r.Name, r.MinSupportedVersion, r.MaxSupportedVersion}
			}
		}
		if f.Max < supported.Min || f.Max > supported.Max {
			return false
		}
	}
	return true
}

// newRegisterRecord returns the record for a registration request.
func newRegisterRecord(req *kmsg.BrokerRegistrationRequest, epoch int64) *RegisterBrokerRecord {
	r := &RegisterBrokerRecord{
		BrokerID: req.BrokerID, IncarnationID: req.IncarnationID, BrokerEpoch: epoch, Rack: req.Rack,
		LogDirs: toUUIDs(req.LogDirs), StorageMark: storageMarkFrom(&req.UnknownTags, StorageMarkTag),
	}
	for i := range req.Listeners {
		l := &req.Listeners[i]
		r.EndPoints = append(r.EndPoints, EndPoint{l.Name, l.Host, l.Port, l.SecurityProtocol})
	}
	for i := range req.Features {
		f := &req.Features[i]
		r.Features = append(r.Features, FeatureRange{f.Name, f.MinSupportedVersion, f.MaxSupportedVersion})
	}
	return r
}
