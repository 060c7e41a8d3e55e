package controller

import (
	"cmp"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/meta"
)

// registration registers the broker of this node with the active controller and sends its
// heartbeats (KIP-631):
//
//	register -> broker epoch -> heartbeats: fenced -> unfenced, clients are accepted -> controlled shutdown
type registration struct {
	c                 *Controller
	incarnation       env.UUID
	epoch             int64      // broker epoch; -1: not registered, -2: shutdown is complete
	mark              env.UUID   // storage mark in all log directories, see renewStorageMark; zero: none was written yet
	offlineDirs       []env.UUID // that heartbeats report, see reportOfflineDirs
	mustRegister      bool       // the last registration failed: the timer sends the next one
	isServing         bool       // clients are accepted
	onShutdownAllowed func()     // called when the controller allows the shutdown; nil: no shutdown
	pending           bool       // a heartbeat is in progress
	attempt           int        // number of the current heartbeat; responses to earlier ones are ignored
	failedHeartbeats  int        // in a row
	withheldFor       string     // why heartbeats are withheld; "": they are not
	loggedError       error      // the last error of a registration; each is logged once

	servingSince time.Duration
}

// Times between attempts, and timeouts.
const (
	retryDelay      = 100 * time.Millisecond
	requestTimeout  = 4 * time.Second
	shutdownTimeout = 5 * time.Second // less than host.Config.ShutdownTimeout

	maxShutdownAttempts = 20
)

// timeout returns the time for a response to a registration or a heartbeat.
func (r *registration) timeout() time.Duration {
	return cmp.Or(r.c.Out.Knobs.HeartbeatTimeout, requestTimeout)
}

// register registers the broker, and repeats it until it succeeds.
func (r *registration) register() {
	if r.c.hasStopped {
		return
	}
	if !r.c.clock.wasCompared { // it calls heartbeatNow
		r.mustRegister = true
		return
	}
	r.epoch, r.mustRegister = -1, false
	r.c.requestActive(nil, r.registrationRequest(), r.timeout(), func(resp kmsg.Response, err error) {
		if err == nil {
			registered := resp.(*kmsg.BrokerRegistrationResponse)
			if err = kerr.ErrorForCode(registered.ErrorCode); err == nil {
				r.epoch, r.loggedError = registered.BrokerEpoch, nil
				if len(r.c.outdatedDirs) > 0 {
					r.c.renewStorageMark(func() {})
				}
				r.sendHeartbeat()
				return
			}
		}
		if err != machine.ErrUnreachable && err != kerr.NotController && err != r.loggedError {
			r.c.Out.Logf(env.Warn, "cannot register this broker with the active controller; retrying: %v", err)
			r.loggedError = err
		}
		r.mustRegister = true
		r.scheduleHeartbeat(retryDelay)
	})
}

// sendHeartbeat checks the shards and their disks, and sends a heartbeat if all of them respond.
func (r *registration) sendHeartbeat() {
	if r.pending || r.epoch < 0 || r.c.hasStopped {
		return
	}
	r.attempt++
	r.pending = true
	attempt := r.attempt
	r.c.requestLogEnds() // the shards reply before they reply to the check
	r.c.checkShards(func(failure string) {
		if attempt != r.attempt {
			return
		}
		if failure == "" || r.isOnlyBroker() {
			r.withheldFor = ""
			r.sendHeartbeatRequest(attempt)
			return
		}
		r.pending = false
		if r.withheldFor != failure {
			r.c.Out.Logf(env.Warn, "%s stalled: heartbeats withheld. Other brokers take over the partitions until the %[1]s responds", failure)
		}
		r.withheldFor = failure
		r.scheduleHeartbeat(retryDelay)
	})
}

// sendHeartbeatRequest sends the request, and schedules the next heartbeat after the response.
func (r *registration) sendHeartbeatRequest(attempt int) {
	req := kmsg.NewPtrBrokerHeartbeatRequest()
	req.Version = 1
	req.BrokerID, req.BrokerEpoch = r.c.config.NodeID, r.epoch
	req.CurrentMetadataOffset, req.WantShutdown = r.c.replayedByAllShards(), r.onShutdownAllowed != nil
	req.WantFence = !r.isServing && len(r.offlineDirs) < len(r.c.offlineDirIDs()) // their replicas must not be elected
	meta.AddOfflineDirs(req, r.offlineDirs)
	r.c.fullDirs().AddTo(req)
	r.c.addLogEnds(req)
	if r.c.isMetadataDirExhausted() {
		meta.RequestVersion(req)
	}
	if r.mark != r.c.storageMark() && !r.mark.IsZero() {
		req.UnknownTags.Set(meta.StorageMarkTag, r.mark[:])
	}
	r.c.requestActive(nil, req, r.timeout(), func(resp kmsg.Response, err error) {
		if attempt != r.attempt {
			return
		}
		r.pending = false
		if err == nil {
			got := resp.(*kmsg.BrokerHeartbeatResponse)
			if err = kerr.ErrorForCode(got.ErrorCode); err == nil {
				r.heartbeatSucceeded(got)
				return
			}
		}
		if r.failedHeartbeats++; r.onShutdownAllowed != nil && r.failedHeartbeats > maxShutdownAttempts {
			r.finishShutdown() // no controller is reachable
			return
		}
		if err == kerr.StaleBrokerEpoch {
			r.register()
			return
		}
		r.scheduleHeartbeat(retryDelay)
	})
}

// scheduleHeartbeat sets the time of the next heartbeat or registration.
func (r *registration) scheduleHeartbeat(wait time.Duration) { r.c.Timers.Set(r, r.c.Now.Mono+wait) }

// Fired is called by the timer.
func (r *registration) Fired() {
	if r.mustRegister {
		r.register()
		return
	}
	r.sendHeartbeat()
}

// heartbeatNow sends a heartbeat, or a registration, without delay, because the active controller
// has changed or may believe that this broker has failed. It does not wait for a pending response
// of the previous controller, which may hang.
func (r *registration) heartbeatNow() {
	if r.mustRegister || r.epoch >= 0 {
		r.attempt++
		r.pending = false
		r.scheduleHeartbeat(0)
	}
}

// heartbeatSucceeded handles a response without an error.
func (r *registration) heartbeatSucceeded(got *kmsg.BrokerHeartbeatResponse) {
	r.failedHeartbeats = 0
	r.c.checkStale(meta.VersionIn(got))
	switch {
	case r.onShutdownAllowed != nil && got.ShouldShutdown:
		r.finishShutdown()
		return
	case !got.IsFenced && r.onShutdownAllowed == nil:
		r.startServing()
		r.scheduleHeartbeat(r.c.config.Duration(config.BrokerHeartbeatIntervalMs))
		return
	}
	r.scheduleHeartbeat(retryDelay)
}

// startServing lets the node accept clients. Only the first call has an effect.
func (r *registration) startServing() {
	if !r.isServing {
		r.isServing, r.servingSince = true, r.c.Now.Mono
		r.c.Out.Emit(env.Ready{})
	}
}

// metadataReplayed is called after records were replayed. A broker that they unfence starts
// serving at once and not at its next heartbeat.
func (r *registration) metadataReplayed() {
	if b := r.c.image.Broker(r.c.config.NodeID); !r.isServing && b != nil && b.Epoch == r.epoch && !b.Fenced {
		r.startServing()
	}
}

// requestShutdown starts a controlled shutdown. It calls done when other brokers lead all
// partitions of this one, or after shutdownTimeout.
func (r *registration) requestShutdown(done func()) {
	r.onShutdownAllowed = done
	r.c.After(cmp.Or(r.c.Out.Knobs.ShutdownTimeout, shutdownTimeout), r.finishShutdown)
	r.sendHeartbeat()
}

// finishShutdown ends the controlled shutdown, once.
func (r *registration) finishShutdown() {
	if done := r.onShutdownAllowed; done != nil && r.epoch != -2 {
		r.epoch = -2
		done()
	}
}

// isOnlyBroker reports whether no other broker is active, so that no other can take over the
// partitions.
func (r *registration) isOnlyBroker() bool {
	for b := range r.c.image.Brokers() {
		if b.ID != r.c.config.NodeID && b.Active() {
			return false
		}
	}
	return true
}

// registrationRequest returns the request that registers this process.
func (r *registration) registrationRequest() *kmsg.BrokerRegistrationRequest {
	c := r.c
	req := kmsg.NewPtrBrokerRegistrationRequest()
	req.Version = 4
	req.BrokerID, req.ClusterID, req.IncarnationID = c.config.NodeID, c.image.ClusterID, r.incarnation
	if rack := c.config.Rack; rack != "" {
		req.Rack = &rack
	}
	for _, d := range c.dirs {
		if !d.ID.IsZero() {
			req.LogDirs = append(req.LogDirs, d.ID)
		}
	}
	for _, id := range c.unreadDirs { // a heartbeat reports them as offline; otherwise they would be missing
		req.LogDirs = append(req.LogDirs, id)
	}
	for _, l := range c.config.Advertised {
		x := kmsg.NewBrokerRegistrationRequestListener()
		x.Name, x.Host, x.Port, x.SecurityProtocol = l.Name, l.Host, uint16(l.Port), l.ProtocolID()
		req.Listeners = append(req.Listeners, x)
	}
	for _, f := range append(meta.SupportedFeatures(), meta.FeatureRange{Name: meta.TransactionsFeature, Max: 1}, meta.FeatureRange{Name: meta.AccessControlFeature, Max: 1}) {
		x := kmsg.NewBrokerRegistrationRequestFeature()
		x.Name, x.MinSupportedVersion, x.MaxSupportedVersion = f.Name, f.Min, f.Max
		req.Features = append(req.Features, x)
	}
	c.untrustedStorage().AddTo(req)
	if !r.mark.IsZero() {
		req.UnknownTags.Set(meta.StorageMarkTag, r.mark[:])
	}
	return req
}
