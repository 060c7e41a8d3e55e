package controller

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/logdir"
	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/meta"
	"odradek/node/wire"
)

// registration registers the broker of this node with the active controller and sends its
// heartbeats (KIP-631):
//
//	register -> broker epoch -> heartbeats: fenced -> unfenced, clients are accepted -> controlled shutdown
type registration struct {
	node    *local.Node
	dirs    *logdir.Manager
	shards  *shardSet
	router  router
	stale   *staleCheck
	logEnds logEndReporter

	incarnation       env.UUID
	epoch             int64      // broker epoch, or notRegistered, or shutDown
	offlineDirs       []env.UUID // that heartbeats report, see reportOfflineDirs
	slowDirs          []string   // in which a log has waited for seconds, at the last heartbeat
	isAllowed         bool       // see allow
	mustRegister      bool       // the last registration failed: the timer sends the next one
	hasReportedLoss   bool       // the last registration in the metadata was that of this process
	isServing         bool       // clients are accepted
	servingSince      time.Duration
	onShutdownAllowed func() // called when the controller allows the shutdown; nil: no shutdown
	isPending         bool   // a heartbeat is in progress
	attempt           int    // number of the current heartbeat; responses to earlier ones are ignored
	failedHeartbeats  int    // in a row
	withheldFor       string // why heartbeats are withheld; "": they are not
	loggedError       error  // the last error of a registration; each is logged once
}

// Values of registration.epoch that are no broker epoch.
const (
	notRegistered = -1
	shutDown      = -2
)

// Times between attempts, and timeouts.
const (
	retryDelay      = 100 * time.Millisecond
	requestTimeout  = 4 * time.Second
	shutdownTimeout = 5 * time.Second // less than host.Config.ShutdownTimeout

	maxShutdownAttempts = 20
)

// start renews the storage mark, now and periodically, and registers the broker with it.
func (r *registration) start() {
	r.dirs.Mark.Renew(false, r.register)
	r.node.Every(r.node.Config.Duration(config.OdradekStorageMarkMs), r.renewStorageMark)
}

func (r *registration) renewStorageMark() { r.dirs.Mark.Renew(r.epoch >= 0, func() {}) }

// allow lets the broker register. That waits until its clock was compared with others, because a broker stores times.
func (r *registration) allow() {
	r.isAllowed = true
	r.heartbeatNow()
}

// send sends a registration or a heartbeat. done gets the error in a response, too.
func (r *registration) send(req kmsg.Request, done func(kmsg.Response, error)) {
	timeout := cmp.Or(r.node.Out.Knobs.HeartbeatTimeout, requestTimeout)
	r.router.request(nil, req, timeout, func(resp kmsg.Response, err error) {
		if err == nil {
			err = kerr.ErrorForCode(wire.ErrorCode(resp))
		}
		done(resp, err)
	})
}

// register registers the broker, and repeats it until it succeeds.
func (r *registration) register() {
	if r.node.HasStopped() || r.epoch == shutDown {
		return
	}
	if !r.isAllowed {
		r.mustRegister = true
		return
	}
	r.epoch, r.mustRegister = notRegistered, false
	r.send(r.registrationRequest(), func(resp kmsg.Response, err error) {
		if r.epoch == shutDown {
			return
		}
		if err == nil {
			r.epoch, r.loggedError = resp.(*kmsg.BrokerRegistrationResponse).BrokerEpoch, nil
			if r.dirs.Mark.HasOutdatedDirs() {
				r.renewStorageMark()
			}
			r.heartbeat()
			return
		}
		if err != machine.ErrUnreachable && err != kerr.NotController && err != r.loggedError {
			r.node.Out.Logf(env.Warn, "cannot register this broker with the active controller; retrying: %v", err)
			r.loggedError = err
		}
		r.mustRegister = true
		r.node.SetTimer(r, retryDelay)
	})
}

// registrationRequest returns the request that registers this process.
func (r *registration) registrationRequest() *kmsg.BrokerRegistrationRequest {
	req := kmsg.NewPtrBrokerRegistrationRequest()
	req.Version = 4
	req.BrokerID, req.ClusterID, req.IncarnationID = r.node.ID(), r.node.Image.ClusterID, r.incarnation
	if rack := r.node.Config.Rack; rack != "" {
		req.Rack = &rack
	}
	for _, id := range r.dirs.Set.IDs() {
		req.LogDirs = append(req.LogDirs, id)
	}
	for _, l := range r.node.Config.Advertised {
		x := kmsg.NewBrokerRegistrationRequestListener()
		x.Name, x.Host, x.Port, x.SecurityProtocol = l.Name, l.Host, uint16(l.Port), l.ProtocolID()
		req.Listeners = append(req.Listeners, x)
	}
	for _, f := range meta.SupportedFeatures(meta.SupportedLevel(r.node.Config)) {
		x := kmsg.NewBrokerRegistrationRequestFeature()
		x.Name, x.MinSupportedVersion, x.MaxSupportedVersion = f.Name, f.Min, f.Max
		req.Features = append(req.Features, x)
	}
	if !r.hasReportedLoss { // only a restart loses records, and the replicas may have caught up since
		r.dirs.UntrustedStorage().AddTo(req)
	}
	if mark := r.dirs.Mark.Written(); !mark.IsZero() {
		req.UnknownTags.Set(meta.StorageMarkTag, mark[:])
	}
	return req
}

// Fired sends the next heartbeat or registration.
func (r *registration) Fired() {
	if r.mustRegister {
		r.register()
		return
	}
	r.heartbeat()
}

// heartbeatNow sends a heartbeat, or a registration, without delay, because the active controller
// has changed or may assume that this broker has failed. It does not wait for a pending response
// of the previous controller, which may hang.
func (r *registration) heartbeatNow() {
	if r.mustRegister || r.epoch >= 0 {
		r.attempt++
		r.isPending = false
		r.node.SetTimer(r, 0)
	}
}

// heartbeat checks the shards and their disks, and sends a heartbeat if they respond. A broker whose disks all
// hang, or one of whose shards does not finish its step, must lose its partitions, even if its process is running.
func (r *registration) heartbeat() {
	if r.isPending || r.epoch < 0 || r.node.HasStopped() {
		return
	}
	r.attempt++
	r.isPending = true
	attempt := r.attempt
	r.logEnds.request() // the shards reply before they reply to the check
	r.shards.check(func(failure string, slowDirs []string) {
		if attempt != r.attempt {
			return
		}
		r.slowDirs = slowDirs
		if len(slowDirs) > 0 && !r.dirs.Stalls.HasResponsiveDir(slowDirs) {
			failure = "disk"
		}
		if failure == "" || r.isOnlyBroker() {
			r.withheldFor = ""
			r.sendHeartbeat(attempt)
			return
		}
		r.isPending = false
		if r.withheldFor != failure {
			r.node.Out.Logf(env.Warn, "%s stalled: heartbeats withheld. "+
				"Other brokers take over the partitions until the %[1]s responds", failure)
		}
		r.withheldFor = failure
		r.node.SetTimer(r, retryDelay)
	})
}

// sendHeartbeat sends the request, and schedules the next heartbeat after the response.
func (r *registration) sendHeartbeat(attempt int) {
	r.send(r.heartbeatRequest(), func(resp kmsg.Response, err error) {
		if attempt != r.attempt {
			return
		}
		r.isPending = false
		if err == nil {
			r.heartbeatSucceeded(resp.(*kmsg.BrokerHeartbeatResponse))
			return
		}
		r.failedHeartbeats++
		switch {
		case r.onShutdownAllowed != nil && r.failedHeartbeats > maxShutdownAttempts:
			r.finishShutdown() // no controller is reachable
		case err == kerr.StaleBrokerEpoch:
			r.register()
		default:
			r.node.SetTimer(r, retryDelay)
		}
	})
}

// heartbeatRequest returns the request with the current state of the broker and its directories.
func (r *registration) heartbeatRequest() *kmsg.BrokerHeartbeatRequest {
	req := kmsg.NewPtrBrokerHeartbeatRequest()
	req.Version = 1
	req.BrokerID, req.BrokerEpoch = r.node.ID(), r.epoch
	req.CurrentMetadataOffset, req.WantShutdown = r.shards.version(), r.onShutdownAllowed != nil
	hasUnreportedDirs := len(r.offlineDirs) < len(r.dirs.Set.OfflineIDs())
	req.WantFence = !r.isServing && hasUnreportedDirs // their replicas must not be elected
	meta.AddOfflineDirs(req, r.offlineDirs)
	cordoned, registered := r.dirs.Set.CordonedIDs(), r.node.Broker()
	if len(cordoned) > 0 || (registered != nil && len(registered.CordonedLogDirs) > 0) {
		req.Version, req.CordonedLogDirs = 2, cordoned // KIP-1066
	}
	r.dirs.Stalls.AddTo(r.dirs.Space.FullDirs(), r.slowDirs).AddTo(req)
	r.logEnds.addTo(req)
	if r.dirs.IsMetadataDirBlocked() {
		meta.RequestVersion(req)
	}
	if r.dirs.Mark.AwaitsConfirmation() {
		meta.AddStorageMark(req, r.dirs.Mark.Confirmed(), r.dirs.Mark.Written())
	}
	return req
}

// heartbeatSucceeded handles a response without an error.
func (r *registration) heartbeatSucceeded(got *kmsg.BrokerHeartbeatResponse) {
	r.failedHeartbeats = 0
	r.stale.check(meta.VersionIn(got))
	switch {
	case r.onShutdownAllowed != nil && got.ShouldShutdown:
		r.finishShutdown()
	case !got.IsFenced && r.onShutdownAllowed == nil:
		r.startServing()
		r.node.SetTimer(r, r.node.Config.Duration(config.BrokerHeartbeatIntervalMs))
	default:
		r.node.SetTimer(r, retryDelay)
	}
}

// reportOfflineDirs adds the offline directories to the heartbeats, as soon as the metadata have all their
// replicas. The active controller forgets these directories, and takes any other replica for a healthy one.
func (r *registration) reportOfflineDirs() {
	ids := r.dirs.Set.OfflineIDs()
	if !r.node.HasStarted() || len(ids) == 0 {
		return
	}
	requestAll(r.node, message.OfflineAssignmentsRequest{}, func([]error) {
		r.offlineDirs = logdir.UnionOfIDs(r.offlineDirs, ids)
		r.heartbeatNow()
	})
}

// startServing lets the node accept clients. Only the first call has an effect.
func (r *registration) startServing() {
	if !r.isServing {
		r.isServing, r.servingSince = true, r.node.Now.Mono
		r.node.Out.Emit(env.Ready{})
	}
}

// metadataReplayed is called after records were replayed. A broker that they unfence starts
// serving at once and not at its next heartbeat.
func (r *registration) metadataReplayed() {
	b := r.node.Broker()
	if b == nil {
		return
	}
	r.hasReportedLoss = b.Incarnation == r.incarnation
	if b.Epoch == r.epoch && !b.Fenced {
		r.startServing()
	}
}

// checkInService returns an error unless the broker is in service. A broker that was ready may be fenced because
// the controller has failed; it sends heartbeats then, and will be unfenced.
func (r *registration) checkInService(wasReady bool) error {
	b := r.node.Broker()
	switch {
	case b == nil || b.Incarnation != r.incarnation:
		return errors.New("the broker is not registered with the controller")
	case r.withheldFor != "":
		return fmt.Errorf("%s stalled", r.withheldFor)
	case !wasReady && (b.Fenced || !r.isServing):
		return errors.New("the broker is fenced")
	}
	return nil
}

// shutdown starts a controlled shutdown. It calls done when other brokers lead all partitions of this one, or after
// shutdownTimeout; at once if there is nothing to hand over.
func (r *registration) shutdown(done func()) {
	if r.epoch < 0 { // it must not join an ISR later: it would not renew the storage mark any more
		r.epoch = shutDown
	}
	if r.epoch < 0 || r.isOnlyBroker() {
		done()
		return
	}
	r.onShutdownAllowed = done
	r.node.After(cmp.Or(r.node.Out.Knobs.ShutdownTimeout, shutdownTimeout), r.finishShutdown)
	r.heartbeat()
}

// finishShutdown ends the controlled shutdown, once.
func (r *registration) finishShutdown() {
	if r.epoch != shutDown {
		r.epoch = shutDown
		r.onShutdownAllowed()
	}
}

// isOnlyBroker reports whether no other broker is active, so that no other can take over the
// partitions.
func (r *registration) isOnlyBroker() bool {
	for b := range r.node.Image.Brokers() {
		if b.ID != r.node.ID() && b.Active() {
			return false
		}
	}
	return true
}
