package metalog

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/local"
	"odradek/node/quorum"
	"odradek/node/wire"
)

// prober finds out why the frames of this voter are refused: frames of Raft have no response. While the voter has no
// leader, or leads a quorum with a silent voter, it asks the other controllers for their position. This is how an
// old majority that is started after a recovery finds the recovered quorum. The leader of a recovered quorum also
// asks the controllers that are not its voters: the quorum may have been rebuilt on one of them, too.
type prober struct {
	node    *local.Node
	replica *Replica
	peers   *Peers
	guard   *Guard
	history *history

	nextProbe time.Duration
}

// VoterSilenceTimeout is the time without a response after which a voter counts as offline. Each responds every
// 200 ms.
const VoterSilenceTimeout = time.Second

const (
	probeInterval = time.Second // also the timeout of a probe

	// outsiderProbeTicks is the period in which a recovered leader probes once the controllers that are not voters.
	outsiderProbeTicks = 5 * ticksPerProbe
	ticksPerProbe      = int(probeInterval / quorum.TickInterval)

	// positionOnly is MaxBytes of a pull that asks for no records.
	positionOnly = -1
)

// tick sends the probes that are due. ticks is the number of ticks since the start.
func (p *prober) tick(ticks int) {
	q := p.replica.Voter()
	if q == nil || p.node.Now.Mono < p.nextProbe || p.node.IsShuttingDown() {
		return
	}
	for _, at := range p.addresses(ticks) {
		p.nextProbe = p.node.Now.Mono + probeInterval
		req := p.replica.newPull(q.HighWatermark(), positionOnly)
		if !p.replica.hasLog() {
			req.FromOffset = -1
		}
		l := p.guard.newLink(func() string { return at })
		l.Request(req, probeInterval, func(resp kmsg.Response, err error) {
			l.Close()
			if err == nil {
				p.guard.admitResponse(resp.(*wire.MetadataPullResponse))
			}
		})
	}
}

// addresses returns the addresses of the controllers that may refuse the frames of this voter.
func (p *prober) addresses(ticks int) (all []string) {
	if p.peers.Leader() == NoNode {
		return p.replica.OtherControllers()
	}
	if !p.replica.IsLeading() {
		return nil
	}
	for _, r := range p.replica.Voter().Describe(p.node.Now).Voters {
		if p.node.Now.Wall-r.LastFetch > VoterSilenceTimeout.Milliseconds() && r.Voter.ID != p.node.ID() {
			all = append(all, p.replica.addressOf(r.Voter.ID))
		}
	}
	if p.history.known.Generation > quorum.Unidentified.Generation && ticks%outsiderProbeTicks < ticksPerProbe {
		all = append(all, slices.DeleteFunc(p.replica.OtherControllers(), p.isAddressOfVoter)...)
	}
	return all
}

// isAddressOfVoter reports whether the log has a voter at an address.
func (p *prober) isAddressOfVoter(at string) bool {
	return slices.ContainsFunc(p.replica.Voters(), func(v quorum.Voter) bool { return p.replica.addressOf(v.ID) == at })
}
