package clock

import (
	"cmp"
	"slices"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/machine"
	"odradek/node/metrics"
)

// Check reads the clocks of the nodes in rounds.
type Check struct {
	node       *local.Node
	voters     func() []config.Voter
	onCompared func()

	vote  vote
	round *round // in progress; nil: none

	peers   []peer
	version int64 // of the metadata from which peers were taken
	rounds  int   // that have ended

	wasCompared bool          // onCompared was called
	own         int64         // offset of the system clock at the last tick
	jumpedUntil time.Duration // end of the jumpDelay
	jumps       int64
	isWrong     bool // the log says that the system clock is wrong
	isPaused    bool // the log says that the time is not confirmed
}

// peer is another node, and the machine of this one that can connect to it.
type peer struct {
	address  string
	via      int
	isFenced bool
}

const (
	interval       = 5 * time.Second
	retryInterval  = 250 * time.Millisecond // while the time is not confirmed
	maxPeers       = 8
	maxFirstRounds = 10 // before a broker registers although too few nodes have shown their clocks
)

// NewCheck returns the check of a node. voters returns the known voters. onCompared is called once, when the node may
// store times: see round.mayStoreTimes.
func NewCheck(node *local.Node, voters func() []config.Voter, onCompared func()) *Check {
	return &Check{node: node, voters: voters, onCompared: onCompared}
}

// Start must be called before the shards get their first message. The metadata name all nodes by then.
func (k *Check) Start() {
	k.own, k.peers = k.systemOffset(), k.findPeers()
	k.vote.set(machine.UnknownOffset, k.own)
	k.publish()
	k.beginRound()
}

func (k *Check) systemOffset() int64 { return k.node.SystemClock() - k.node.Now.Mono.Milliseconds() }

// Tick begins a round if the system clock has jumped, or there are other nodes.
func (k *Check) Tick() {
	if !k.vote.time.IsSet || k.node.HasStopped() {
		return
	}
	own, before := k.systemOffset(), k.own
	k.own = own
	isDue := !machine.ClocksAgree(own, before)
	if isDue {
		k.jumps++
		k.jumpedUntil = k.node.Now.Mono + jumpDelay
		k.node.Out.Logf(env.Warn, "the clock of this machine has jumped by %v, to %s. Nothing expires by the "+
			"new time until other nodes confirm it or, without other nodes, for %v. If it is wrong, set the clock",
			roundedMillis(own-before), time.UnixMilli(k.node.SystemClock()).UTC().Format(time.RFC3339), jumpDelay)
	}
	if k.version != k.node.Image.Version() {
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
func (k *Check) findPeers() []peer {
	k.version = k.node.Image.Version()
	var peers, fenced []peer
	known := []int32{k.node.ID()}
	for _, v := range k.voters() {
		if !slices.Contains(known, v.ID) {
			known = append(known, v.ID)
			peers = append(peers, peer{v.Address(), machine.ControllerIndex, false})
		}
	}
	for b := range k.node.Image.Brokers() {
		e, ok := b.EndPoint(k.node.Config.InterBrokerListener)
		if !ok || k.node.Shards == 0 || slices.Contains(known, b.ID) {
			continue
		}
		p := peer{config.Listener{Host: e.Host, Port: int(e.Port)}.Address(), machine.ControllerIndex + 1, b.Fenced}
		if b.Fenced {
			fenced = append(fenced, p)
		} else {
			peers = append(peers, p)
		}
	}
	peers = append(peers, fenced...)
	return peers[:min(len(peers), maxPeers)]
}

// Fired ends a round whose time is over, or begins the next one.
func (k *Check) Fired() {
	if k.round != nil {
		k.count(true)
	} else if !k.node.HasStopped() {
		k.beginRound()
	}
}

// beginRound reads the clocks. Responses of an earlier round are ignored.
func (k *Check) beginRound() {
	current, left := &round{nodes: len(k.peers) + 1}, len(k.peers)
	k.round = current
	k.node.SetTimer(k, machine.ClockTimeout) // a stalled shard does not respond
	if left == 0 {
		k.count(true)
	}
	for _, p := range k.peers {
		if !p.isFenced {
			current.silent++
		}
	}
	for _, p := range k.peers {
		req := machine.ClockRequest{Address: p.address}
		machine.SendPeerRequest(k.node.Machine, p.via, machine.NoVersion, req, func(r machine.ClockReading) {
			if k.round != current {
				return
			}
			if r.HasClock {
				current.others = append(current.others, r.Offset)
			}
			if r.HasClock && !p.isFenced {
				current.silent--
			}
			left--
			k.count(left == 0)
		})
	}
}

// count ends the round if it is complete, or if enough clocks agree.
func (k *Check) count(isComplete bool) {
	r := k.round
	r.own, r.uptime = k.systemOffset(), k.node.Now.Mono
	r.hasJumped = r.uptime < k.jumpedUntil || !machine.ClocksAgree(r.own, k.own)
	agree := k.vote.count(r, isComplete)
	if !agree && !isComplete {
		return
	}
	k.round = nil
	k.rounds++
	isFirst := !k.wasCompared && (r.mayStoreTimes() || k.rounds >= maxFirstRounds)
	k.wasCompared = k.wasCompared || isFirst
	k.publish()
	k.report(r)
	if k.vote.isConfirmed() {
		k.node.SetTimer(k, cmp.Or(k.node.Out.Knobs.ClockPeriod, interval))
	} else {
		k.node.SetTimer(k, retryInterval)
	}
	if isFirst {
		k.onCompared()
	}
}

// publish passes the time to all machines.
func (k *Check) publish() {
	current := k.vote.time
	current.MayBeBehind = !k.wasCompared
	current.Receive(k.node.Machine, machine.ControllerIndex)
	k.node.Broadcast(current)
}

// report logs changes of the result.
func (k *Check) report(r *round) {
	out := k.node.Out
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

// AddMetrics adds the state of the clock, once it is being checked.
func (k *Check) AddMetrics(out *machine.Scrape) {
	if !k.vote.time.IsSet {
		return
	}
	out.Add(metrics.ClockJumps, k.jumps)
	out.Add(metrics.ClockConfirmed, metrics.One(k.vote.isConfirmed()))
	out.Add(metrics.ClockOffset, (k.systemOffset()-k.vote.time.Latest)/1000)
}
