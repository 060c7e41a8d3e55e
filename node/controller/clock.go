package controller

import (
	"cmp"
	"slices"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/metrics"
)

// clockCheck compares the system clock with those of other nodes, and passes the result to all machines of this node:
//
//	every 5 s, after a jump, when a node joins --> read the clocks --> clockVote --> machine.ClusterTime
//
// Between two rounds the time follows the monotonic clock, so a jump has no effect before others confirm it.
type clockCheck struct {
	c     *Controller
	vote  clockVote
	round *clockRound // in progress; nil: none

	peers   []clockPeer
	version int64 // of the metadata from which peers were taken
	rounds  int   // that have ended

	wasCompared bool          // the broker may register: the times that it stores do not depend on its clock alone
	own         int64         // offset of the system clock at the last tick
	jumpedUntil time.Duration // end of the jumpDelay
	jumps       int64
	isWrong     bool // the log says that the system clock is wrong
	isPaused    bool // the log says that the time is not confirmed
}

// clockPeer is another node, and the machine of this one that can connect to it.
type clockPeer struct {
	address string
	via     int
}

const (
	clockInterval      = 5 * time.Second
	clockRetryInterval = 250 * time.Millisecond // while the time is not confirmed
	maxClockPeers      = 8
	maxRoundsAlone     = 10 // before a broker registers although no other voter has shown its clock
)

// start is called before the shards get their first message. The metadata name all nodes by then.
func (k *clockCheck) start() {
	k.own, k.peers = k.systemOffset(), k.findPeers()
	k.vote.set(machine.UnknownOffset, k.own)
	k.publish()
	k.beginRound()
}

func (k *clockCheck) systemOffset() int64 { return k.c.SystemClock() - k.c.Now.Mono.Milliseconds() }

// tick begins a round if the system clock has jumped, or there are other nodes.
func (k *clockCheck) tick() {
	if !k.vote.time.IsSet || k.c.hasStopped {
		return
	}
	own, before := k.systemOffset(), k.own
	k.own = own
	isDue := !machine.ClocksAgree(own, before)
	if isDue {
		k.jumps++
		k.jumpedUntil = k.c.Now.Mono + jumpDelay
		k.c.Out.Logf(env.Warn, "the clock of this machine has jumped by %v, to %s. Nothing expires by the "+
			"new time until other nodes confirm it or, without other nodes, for %v. If it is wrong, set the clock",
			roundedMillis(own-before), time.UnixMilli(k.c.SystemClock()).UTC().Format(time.RFC3339), jumpDelay)
	}
	if k.version != k.c.image.Version() {
		count := len(k.peers)
		k.peers = k.findPeers()
		isDue = isDue || len(k.peers) != count
	}
	if isDue {
		k.beginRound()
	}
}

// roundedMillis returns a number of ms in whole seconds, up to the largest Duration.
func roundedMillis(ms int64) time.Duration {
	return time.UnixMilli(ms).Sub(time.UnixMilli(0)).Round(time.Second)
}

// findPeers returns the voters, then the brokers, fenced ones last. A node without shards cannot connect to brokers.
func (k *clockCheck) findPeers() []clockPeer {
	c := k.c
	k.version = c.image.Version()
	var peers, fenced []clockPeer
	known := []int32{c.config.NodeID}
	for _, v := range c.knownVoters() {
		if !slices.Contains(known, v.ID) {
			known = append(known, v.ID)
			peers = append(peers, clockPeer{address(v), machine.ControllerIndex})
		}
	}
	for b := range c.image.Brokers() {
		e, ok := b.EndPoint(c.config.InterBrokerListener)
		if !ok || c.shards == 0 || slices.Contains(known, b.ID) {
			continue
		}
		p := clockPeer{config.Listener{Host: e.Host, Port: int(e.Port)}.Address(), machine.ControllerIndex + 1}
		if b.Fenced {
			fenced = append(fenced, p)
		} else {
			peers = append(peers, p)
		}
	}
	peers = append(peers, fenced...)
	return peers[:min(len(peers), maxClockPeers)]
}

// Fired ends a round whose time is over, or begins the next one.
func (k *clockCheck) Fired() {
	if k.round != nil {
		k.count(true)
	} else if !k.c.hasStopped {
		k.beginRound()
	}
}

// beginRound reads the clocks. Responses of an earlier round are ignored.
func (k *clockCheck) beginRound() {
	round, left := &clockRound{nodes: len(k.peers) + 1}, len(k.peers)
	k.round = round
	k.c.SetTimer(k, machine.ClockTimeout) // a stalled shard does not respond
	if left == 0 {
		k.count(true)
	}
	for _, p := range k.peers {
		req := machine.ClockRequest{Address: p.address}
		machine.SendPeerRequest(&k.c.Machine, p.via, machine.NoVersion, req, func(r machine.ClockReading) {
			if k.round != round {
				return
			}
			if r.HasClock {
				round.others = append(round.others, r.Offset)
			} else if r.HasResponded {
				round.withoutClock++
			}
			left--
			k.count(left == 0)
		})
	}
}

// count ends the round if it is complete, or if enough clocks agree.
func (k *clockCheck) count(isComplete bool) {
	r := k.round
	r.own, r.uptime = k.systemOffset(), k.c.Now.Mono
	r.hasJumped = r.uptime < k.jumpedUntil || !machine.ClocksAgree(r.own, k.own)
	agree := k.vote.count(r, isComplete)
	if !agree && !isComplete {
		return
	}
	k.round = nil
	k.rounds++
	k.publish()
	k.report(r)
	if k.vote.isConfirmed() {
		k.c.SetTimer(k, cmp.Or(k.c.Out.Knobs.ClockPeriod, clockInterval))
	} else {
		k.c.SetTimer(k, clockRetryInterval)
	}
	hasOtherVoter := len(k.peers) > 0 && k.peers[0].via == machine.ControllerIndex
	if !k.wasCompared && (len(r.others)+r.withoutClock > 0 || !hasOtherVoter || k.rounds >= maxRoundsAlone) {
		k.wasCompared = true
		k.c.registration.heartbeatNow()
	}
}

// publish passes the time to all machines.
func (k *clockCheck) publish() {
	k.vote.time.Receive(&k.c.Machine, machine.ControllerIndex)
	for i := range k.c.shards {
		k.c.Out.Send(i+1, k.vote.time)
	}
}

// report logs changes of the result.
func (k *clockCheck) report(r *clockRound) {
	out := k.c.Out
	isWrong := k.vote.isConfirmed() && !machine.ClocksAgree(r.own, k.vote.time.Latest)
	if isWrong && !k.isWrong {
		out.Logf(env.Error, "the clock of this machine is wrong by %v, compared with a majority of the nodes. "+
			"This node uses their time. Set the clock, and check its synchronization (NTP)",
			roundedMillis(r.own-k.vote.time.Latest))
	}
	if !isWrong && k.isWrong && k.vote.isConfirmed() {
		out.Logf(env.Info, "the clock of this machine agrees with the other nodes again")
	}
	isPaused := !k.vote.isConfirmed() && r.nodes > 1 && r.uptime >= majorityWait
	if isPaused && !k.isPaused {
		out.Logf(env.Warn, "the time is not confirmed: the clocks of %d of %d nodes could be read, "+
			"and too few of them agree. Records and offsets expire late or not at all. "+
			"Start the other nodes, or set their clocks", len(r.others)+1, r.nodes)
	}
	if k.isPaused && k.vote.isConfirmed() {
		out.Logf(env.Info, "the time is confirmed again")
	}
	k.isWrong, k.isPaused = isWrong, isPaused
}

// addMetrics adds the state of the clock, once it is being checked.
func (k *clockCheck) addMetrics(out *machine.Scrape) {
	if !k.vote.time.IsSet {
		return
	}
	out.Add(metrics.ClockJumps, k.jumps)
	out.Add(metrics.ClockConfirmed, metrics.One(k.vote.isConfirmed()))
	out.Add(metrics.ClockOffset, (k.systemOffset()-k.vote.time.Latest)/1000)
}
