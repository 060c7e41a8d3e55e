package controller

import (
	"cmp"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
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

// metadataPuller keeps the log of an observer up to date.
type metadataPuller struct {
	c                *Controller
	log              *quorum.Observer
	links            map[string]*machine.Link // by address
	nextVoter        int                      // index of the voter to pull from, if not the leader
	leaderBackoff    time.Duration            // how long the leader is not used after a failed pull
	leaderBackoffEnd time.Duration            // until then the leader is not used
	failures         int                      // failed pulls since the last response
	targetOffset     int64                    // high watermark in the first response, or in the first one that names a leader; -1: no response yet
	targetHasLeader  bool                     // the response with targetOffset named a leader
	pending          bool                     // a pull is in progress
	stopped          bool                     // this node has become a voter, and needs no more pulls
}

// pull requests the next records, and continues until the node stops or votes.
func (p *metadataPuller) pull() {
	if p.pending || p.stopped || p.c.hasStopped {
		return
	}
	p.pending = true
	req := &wire.MetadataPullRequest{ClusterID: p.c.image.ClusterID, NodeID: p.c.config.NodeID, DirectoryID: p.c.metadataDirID,
		MaxBytes: cmp.Or(p.c.Out.Knobs.PullBytes, maxPullBytes), WaitMillis: int32(maxPullWait.Milliseconds())}
	req.Tags = p.c.versionTags()
	var ok bool
	if req.FromOffset, ok = p.log.NextOffset(); !ok {
		req.FromOffset = -1
	}
	from, isLeader := p.source()
	from.Request(req, min(pullTimeout<<p.failures, maxPullTimeout), func(resp kmsg.Response, err error) {
		p.pending = false
		if err == nil {
			p.failures = 0
		} else {
			p.failures = min(p.failures+1, 6) // beyond this, maxPullTimeout applies
		}
		if p.stopped {
			return // this node votes now: raft knows the leader, and this response may be older
		}
		if err == nil {
			err = p.handleResponse(resp.(*wire.MetadataPullResponse), isLeader)
		}
		switch {
		case err != nil && isLeader:
			p.leaderBackoff = min(max(2*p.leaderBackoff, minLeaderBackoff), maxLeaderBackoff)
			p.leaderBackoffEnd = p.c.Now.Mono + p.leaderBackoff
		case err != nil:
			p.nextVoter++
		case isLeader:
			p.leaderBackoff = 0
		}
		if err == nil {
			p.pull()
			return
		}
		p.c.After(pullRetryDelay, p.pull)
	})
}

// source returns the controller to pull from. It prefers the leader, which has to know the
// progress of this node. If a pull from the leader failed recently, it uses the other voters and
// the addresses of controller.quorum.bootstrap.servers in turn: all voters that this node knows
// may have been replaced.
func (p *metadataPuller) source() (l *machine.Link, isLeader bool) {
	var all []string
	last := "" // the leader after a failed pull, used only if there is no other address
	for _, v := range p.c.knownVoters() {
		switch {
		case v.ID != p.c.leader:
			all = append(all, address(v))
		case p.c.Now.Mono >= p.leaderBackoffEnd:
			return p.linkTo(address(v)), true
		default:
			last = address(v)
		}
	}
	if all = append(all, p.c.config.BootstrapServers...); len(all) == 0 {
		all = []string{last}
	}
	return p.linkTo(all[p.nextVoter%len(all)]), false
}

// linkTo returns a connection that is used for pulls only. A heartbeat on the same connection
// would wait until the pull is answered.
func (p *metadataPuller) linkTo(at string) *machine.Link {
	if p.links[at] == nil {
		p.links[at] = p.c.newControllerLink(func() string { return at })
	}
	return p.links[at]
}

// handleResponse stores the records or the snapshot in a response.
func (p *metadataPuller) handleResponse(resp *wire.MetadataPullResponse, isLeader bool) error {
	c := p.c
	if !c.admitResponse(resp) {
		if isLeader {
			c.setLeader(noNode)
		}
		return errOtherLog
	}
	if resp.ErrorCode != 0 {
		p.c.stopForLevelOf(wire.VersionIn(resp.Tags))
		return kerr.ErrorForCode(resp.ErrorCode)
	}
	if resp.LeaderID != noNode {
		if !c.admitLeader(resp) {
			return errOtherLog
		}
		c.watch.leaderSeenAt = c.Now.Mono
	}
	if resp.LeaderID != c.leader {
		c.setLeader(resp.LeaderID)
		p.leaderBackoff, p.leaderBackoffEnd = 0, 0
		c.registration.heartbeatNow()
	}
	if hasLeader := resp.LeaderID != noNode; p.targetOffset < 0 || hasLeader && !p.targetHasLeader {
		p.targetOffset, p.targetHasLeader = resp.HighWatermark, hasLeader
	}
	var err error
	if resp.Snapshot {
		err = p.log.Install(c.Now, resp.SnapshotEnd, resp.SnapshotEpoch, resp.Payload, c.Out)
	} else {
		err = p.log.Append(c.Now, resp.Payload, c.Out)
	}
	if err != nil && !errors.Is(err, quorum.ErrBusy) && !c.hasStopped && !c.stopping {
		c.Out.Logf(env.Warn, "cannot store metadata received from another controller; retrying: %v", err)
	}
	c.startShardsIfCaughtUp()
	return err
}

// isCaughtUp reports whether this node has all records that were committed when it started to
// pull.
func (p *metadataPuller) isCaughtUp() bool {
	return p.targetOffset >= 0 && p.log.HighWatermark() >= p.targetOffset
}

// isCurrent reports whether the metadata are as new as when this process started. A response
// without a leader does not prove that: its sender may have just started itself.
func (p *metadataPuller) isCurrent() bool { return p.targetHasLeader && p.isCaughtUp() }
