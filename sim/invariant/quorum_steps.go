package invariant

import (
	"cmp"
	"slices"

	"go.etcd.io/raft/v3/raftpb"

	"odradek/models"
	"odradek/node/controller"
	"odradek/node/controller/metalog"
	"odradek/node/env"
	"odradek/node/quorum"
	"odradek/sim/world"
)

// quorumSteps passes the steps of all metadata logs to models.Quorum, which checks their guards. Changes of a log are
// found by comparing it with its last state. Messages are reported by the node, when it sends or admits them.
type quorumSteps struct {
	model     *models.Quorum
	w         *world.World
	processes []*quorumProcess // by node index; nil: none
	losses    map[*world.Node]int
	err       error // the first violation
}

// newQuorumSteps returns nil if nodes have run before: the model must see a log from its beginning.
func newQuorumSteps(w *world.World) *quorumSteps {
	if w.Steps() > 0 {
		return nil
	}
	s := &quorumSteps{model: models.NewQuorum(), w: w, losses: map[*world.Node]int{}}
	w.OnRecovery = s.recovered
	return s
}

// note keeps the first violation.
func (s *quorumSteps) note(err error) { s.err = cmp.Or(s.err, err) }

// stepped checks the step of a machine.
func (s *quorumSteps) stepped(n *world.Node, m env.Machine) error {
	if s == nil {
		return nil
	}
	if c, ok := m.(*controller.Controller); ok {
		s.processOf(n, c).stepped()
	}
	return s.err
}

// processOf returns the state of a node's process, and begins to monitor a new one.
func (s *quorumSteps) processOf(n *world.Node, c *controller.Controller) *quorumProcess {
	for len(s.processes) <= n.Index() {
		s.processes = append(s.processes, nil)
	}
	if s.processes[n.Index()] == nil {
		s.processes[n.Index()] = &quorumProcess{
			quorumSteps: s, node: n, controller: c, lastMessageTick: map[int32]int{},
		}
		c.MetadataLog().SetMonitor(s.processes[n.Index()])
		if n.MetadataLosses() > s.losses[n] {
			s.losses[n] = n.MetadataLosses()
			s.model.LoseStorage(id(n))
		}
	}
	return s.processes[n.Index()]
}

// viewOf returns the metadata log of a node's process, if that is open.
func (s *quorumSteps) viewOf(n *world.Node) (view quorum.View, isOpen bool) {
	if s != nil && n.Index() < len(s.processes) && s.processes[n.Index()] != nil {
		view = s.processes[n.Index()].controller.MetadataLog().View()
	}
	return view, view != quorum.View{}
}

// processEnded checks the last step of a process, which a fault may have ended before all its effects.
func (s *quorumSteps) processEnded(n *world.Node) {
	if s != nil && n.Index() < len(s.processes) && s.processes[n.Index()] != nil {
		s.processes[n.Index()].update()
		s.processes[n.Index()] = nil
	}
}

// recovered checks the choice of "odradek cluster recover".
func (s *quorumSteps) recovered(chosen quorum.Position, copies []quorum.Position) {
	var all []models.QuorumPosition
	for _, p := range copies {
		all = append(all, modelPosition(p))
	}
	s.note(s.model.Recover(modelPosition(chosen), all))
}

// quorumProcess is the metadata log of one process, as it was last seen. It implements metalog.Monitor.
type quorumProcess struct {
	*quorumSteps
	node            *world.Node
	controller      *controller.Controller
	view            quorum.View // zero: the log is not open
	progress        quorum.Progress
	replica         *models.QuorumReplica
	lastMessageTick map[int32]int // by node id
	handOverTick    int           // the last one at which it was handing over; 0: none
}

// stepped checks a step of machine 0.
func (p *quorumProcess) stepped() {
	hasChanged := p.update()
	epoch, isActive := p.controller.ActiveEpoch()
	if isActive {
		p.model.NoteActive(id(p.node), int64(p.w.Now()))
	}
	if !hasChanged || p.replica == nil || p.err != nil {
		return
	}
	p.note(p.checkVersion())
	if isActive {
		p.note(p.checkMajority())
	}
	term, votedFor, isVoting := p.view.Vote()
	if isVoting {
		p.note(p.replica.Remember(models.QuorumVote{Term: term, For: votedFor}))
	}
	if isVoting && isActive {
		p.note(p.replica.Lead(uint64(epoch), term))
	}
}

// update passes the changes of the log to the model, and reports whether there were any.
func (p *quorumProcess) update() (hasChanged bool) {
	if p.err != nil {
		return false
	}
	if p.replica != nil {
		if now := p.view.Progress(); now != p.progress {
			p.note(p.advance(now))
			hasChanged = true
		}
	}
	if view := p.controller.MetadataLog().View(); view != p.view {
		p.view, p.replica, hasChanged = view, nil, true
		if view != (quorum.View{}) {
			p.note(p.open())
		}
	}
	return hasChanged
}

// open passes a log that was just opened to the model.
func (p *quorumProcess) open() error {
	now := p.view.Progress()
	p.progress = now
	clear(p.lastMessageTick)
	disk := &quorumDisk{node: p.node, dir: p.view.Dir(), w: p.w}
	p.replica = p.model.Open(modelVoter(p.view.Self()), p.view.IsVoter(), disk)
	p.replica.SetGeneration(now.Generation)
	var snapshot *models.QuorumSnapshot
	if now.Base > 0 {
		snapshot = p.snapshot(now.Base)
	}
	var batches []models.QuorumBatch
	for i := now.Base + 1; i <= now.Last; i++ {
		batches = append(batches, p.batch(i))
	}
	if err := p.replica.Load(snapshot, batches); err != nil {
		return err
	}
	return p.replica.Apply(now.Applied)
}

// advance passes the steps to the model that lead from the last progress to this one.
func (p *quorumProcess) advance(now quorum.Progress) error {
	was, r := p.progress, p.replica
	p.progress = now
	r.SetGeneration(now.Generation)
	if now.Base != was.Base {
		if err := r.Install(p.snapshot(now.Base)); err != nil {
			return err
		}
	}
	if err := p.advanceEntries(now); err != nil {
		return err
	}
	if now.Durable != was.Durable {
		if err := r.Sync(now.Durable); err != nil {
			return err
		}
	}
	if now.Applied != was.Applied {
		return r.Apply(now.Applied)
	}
	return nil
}

// advanceEntries truncates the model's log where it differs from the node's, and appends what it then lacks.
func (p *quorumProcess) advanceEntries(now quorum.Progress) (err error) {
	r := p.replica
	common := min(r.Last(), now.Last)
	for common > now.Base && r.TermAt(common) != p.batch(common).Term {
		common--
	}
	if common < r.Last() {
		err = r.Truncate(common)
	}
	for i := common + 1; i <= now.Last && err == nil; i++ {
		err = r.Append(p.batch(i))
	}
	return err
}

func (p *quorumProcess) snapshot(index uint64) *models.QuorumSnapshot {
	at, voters := p.view.Checkpoint()
	return &models.QuorumSnapshot{QuorumPosition: modelPosition(at), Index: index, Voters: modelVoters(voters)}
}

func (p *quorumProcess) batch(index uint64) models.QuorumBatch {
	b, voters := p.view.Entry(index)
	return models.QuorumBatch{
		Term: uint64(b.PartitionLeaderEpoch()), End: b.NextOffset(), Checksum: b.CRC(), Voters: modelVoters(voters),
	}
}

// Sending checks a vote or an acknowledgement.
func (p *quorumProcess) Sending(frame []byte) {
	m, ok := quorum.PromiseIn(frame)
	if !ok {
		return
	}
	p.update()
	switch {
	case p.replica == nil || p.err != nil:
	case m.Type == raftpb.MsgVote:
		p.note(p.replica.Vote(modelVoter(p.view.Self()), m.Term))
	case m.Type == raftpb.MsgVoteResp:
		p.note(p.replica.Vote(modelVoter(m.To), m.Term))
	default:
		p.note(p.replica.Acknowledge(m.Term, m.Index))
	}
}

// Met checks what the node makes of the position of another one.
func (p *quorumProcess) Met(m metalog.Meeting) {
	p.update()
	if p.replica == nil || p.err != nil {
		return
	}
	p.lastMessageTick[m.Node] = p.progress.Ticks()
	own, other := m.Own.Origin, m.Position.Origin
	p.note(p.replica.Meet(models.QuorumMeeting{
		Position: modelPosition(m.Position), Generation: m.Position.Generation,
		IsOtherOrigin: own != other && !own.IsZero() && !other.IsZero(),
		IsMember:      !m.IsAdmitted && p.view.IsVoter() && p.isMember(m.Node),
		IsAdmitted:    m.IsAdmitted, IsSuspended: m.IsSuspended, IsStopping: m.IsStopping,
	}))
}

// isMember reports whether the process knows a node as a voter or as an unfenced broker.
func (p *quorumProcess) isMember(node int32) bool {
	b := p.controller.Image().Broker(node)
	isNode := func(v quorum.Voter) bool { return v.ID == node }
	return (b != nil && !b.Fenced) || slices.ContainsFunc(p.view.Voters(), isNode)
}

// SettingAside checks that the node may give up its log.
func (p *quorumProcess) SettingAside() {
	p.note(p.model.SetAside(id(p.node), int64(p.node.StartedAt())))
}

func modelPosition(p quorum.Position) models.QuorumPosition {
	return models.QuorumPosition{
		Recovery: p.Recovery, Term: uint64(p.Epoch.Number), Election: p.Epoch.Checksum, End: p.Epoch.End,
	}
}

func modelVoter(v quorum.Voter) models.QuorumVoter { return models.QuorumVoter{Node: v.ID, Dir: v.Dir} }

func modelVoters(voters []quorum.Voter) (all []models.QuorumVoter) {
	for _, v := range voters {
		all = append(all, modelVoter(v))
	}
	return all
}
