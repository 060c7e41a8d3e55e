package metalog

import (
	"cmp"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/machine"
	"odradek/node/quorum"
	"odradek/node/wire"
)

// A node that does not vote (an observer) pulls the committed records from a voter:
//
//	observer: MetadataPull{offset} -> voter: batches or a snapshot -> stored durably -> Committed

// The limits of a pull. It works like the fetch of a follower.
const (
	maxPullWait    = 500 * time.Millisecond
	pullRetryDelay = 100 * time.Millisecond
	maxPullBytes   = 1 << 20

	// A voter that lost power does not close its connections, so the first pull without a response
	// has a short timeout. Each further one may take twice as long, for the case of a large
	// snapshot.
	pullTimeout    = maxPullWait + 1500*time.Millisecond
	maxPullTimeout = time.Minute

	minLeaderBackoff = 2 * time.Second
	maxLeaderBackoff = time.Minute
)

// errOtherLog means that a response is from a controller with another metadata log.
var errOtherLog = errors.New("the controller has another metadata log")

// puller keeps the log of an observer up to date, until the log is closed.
type puller struct {
	node           *local.Node
	scope          *machine.Scope
	replica        *Replica
	peers          *Peers
	guard          *Guard
	versions       *Versions
	watch          *watch
	onLeaderChange func()
	onProgress     func() // a response was stored

	links            map[string]*machine.Link // by address
	nextVoter        int                      // index of the voter to pull from, if not the leader
	leaderBackoff    time.Duration            // how long the leader is not used after a failed pull
	leaderBackoffEnd time.Duration            // until then the leader is not used
	failures         int                      // failed pulls since the last response
	isPending        bool                     // a pull is in progress
}

// stop ends the pulls. The response to a pending one is ignored: it may be older than what the next log knows.
func (p *puller) stop() { p.scope.End() }

// pull requests the next records, and continues until the puller or the node stops.
func (p *puller) pull() {
	if p.isPending || p.scope.HasEnded() || p.node.HasStopped() {
		return
	}
	p.isPending = true
	next, hasLog := p.replica.observer.NextOffset()
	if !hasLog {
		next = -1
	}
	req := p.replica.newPull(next, cmp.Or(p.node.Out.Knobs.PullBytes, maxPullBytes))
	req.WaitMillis, req.Tags = int32(maxPullWait.Milliseconds()), p.versions.tags()
	from, isLeader := p.source()
	from.Request(req, min(pullTimeout<<p.failures, maxPullTimeout), func(resp kmsg.Response, err error) {
		p.isPending = false
		if p.scope.HasEnded() {
			return
		}
		if err == nil {
			p.failures = 0
			err = p.handleResponse(resp.(*wire.MetadataPullResponse), isLeader)
		} else {
			p.failures = min(p.failures+1, 6) // beyond this, maxPullTimeout applies
		}
		switch {
		case errors.Is(err, quorum.ErrBusy): // this node cannot store the response yet; its source has not failed
		case err != nil && isLeader:
			p.leaderBackoff = min(max(2*p.leaderBackoff, minLeaderBackoff), maxLeaderBackoff)
			p.leaderBackoffEnd = p.node.Now.Mono + p.leaderBackoff
		case err != nil:
			p.nextVoter++
		case isLeader:
			p.leaderBackoff = 0
		}
		if err == nil {
			p.pull()
			return
		}
		p.scope.After(pullRetryDelay, p.pull)
	})
}

// source returns the controller to pull from. It prefers the leader, which has to know the
// progress of this node. If a pull from the leader failed recently, it uses the other voters and
// the addresses of controller.quorum.bootstrap.servers in turn: all voters that this node knows
// may have been replaced.
func (p *puller) source() (l *machine.Link, isLeader bool) {
	var all []string
	last := "" // the leader after a failed pull, used only if there is no other address
	for _, v := range p.replica.KnownVoters() {
		switch {
		case v.ID != p.peers.Leader():
			all = append(all, v.Address())
		case p.node.Now.Mono >= p.leaderBackoffEnd:
			return p.linkTo(v.Address()), true
		default:
			last = v.Address()
		}
	}
	all = append(all, p.node.Config.BootstrapServers...)
	if len(all) == 0 {
		return p.linkTo(last), false
	}
	return p.linkTo(all[p.nextVoter%len(all)]), false
}

// linkTo returns a connection that is used for pulls only. A heartbeat on the same connection
// would wait until the pull is answered.
func (p *puller) linkTo(at string) *machine.Link {
	if p.links[at] == nil {
		p.links[at] = p.guard.newLink(func() string { return at })
	}
	return p.links[at]
}

// handleResponse stores the records or the snapshot in a response.
func (p *puller) handleResponse(resp *wire.MetadataPullResponse, isLeader bool) error {
	if !p.guard.admitResponse(resp) {
		if isLeader {
			p.peers.setLeader(NoNode)
		}
		return errOtherLog
	}
	if resp.ErrorCode != 0 {
		p.versions.stopForLevelOf(wire.VersionIn(resp.Tags))
		return kerr.ErrorForCode(resp.ErrorCode)
	}
	hasLeader := resp.LeaderID != NoNode
	if hasLeader {
		if !p.guard.admitLeader(resp, p.watch.lacksQuorum()) {
			return errOtherLog
		}
		p.watch.noteLeader()
	}
	if resp.LeaderID != p.peers.Leader() {
		p.peers.setLeader(resp.LeaderID)
		p.leaderBackoff, p.leaderBackoffEnd = 0, 0
		p.onLeaderChange()
	}
	p.replica.noteHighWatermark(resp.HighWatermark, hasLeader)
	var err error
	if resp.Snapshot {
		err = p.replica.observer.Install(p.node.Now, resp.SnapshotEnd, resp.SnapshotEpoch, resp.Payload, p.node.Out)
	} else {
		err = p.replica.observer.Append(p.node.Now, resp.Payload, p.node.Out)
	}
	if err != nil && !errors.Is(err, quorum.ErrBusy) && !p.node.IsEnding() {
		p.node.Out.Logf(env.Warn, "cannot store metadata received from another controller; retrying: %v", err)
	}
	p.onProgress()
	return err
}
