package scale

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"odradek/admin"
	"odradek/admin/planner"
)

// mover starts the moves of a plan, a few at a time, and follows them to their end.
//
// Invariant: a move is pending, running, or finished. After a step that fails it is in the same state as before, or it
// is running and not accepted.
type mover struct {
	client   *Client
	throttle *throttle
	maxMoves int
	total    Progress // the partitions and bytes of the whole plan

	pending []planner.Move
	running map[admin.Partition]*runningMove
	last    map[admin.Partition][]int32 // the replicas of the partitions that have finished last

	live       []int32                       // the brokers that were not fenced in the last step
	unexpected map[admin.Partition]time.Time // since when the metadata of a partition contradict the plan
}

// runningMove is a move that may be in progress.
type runningMove struct {
	planner.Move
	isAdopted   bool // it was in progress before the plan was made
	isThrottled bool
	isAccepted  bool // the controller has it; until then each step sends it again
}

func newMover(c *Client, plan *Plan, throttle *throttle, maxMoves int) *mover {
	m := &mover{
		client: c, throttle: throttle, maxMoves: maxMoves, live: plan.layout.brokerIDs(),
		pending: slices.Clone(plan.Moves), running: map[admin.Partition]*runningMove{},
	}
	for _, move := range plan.Running {
		m.running[partitionOf(move)] = &runningMove{Move: move, isAdopted: true, isAccepted: true}
	}
	for _, move := range slices.Concat(plan.Running, plan.Moves) {
		m.total.Partitions++
		m.total.Bytes += move.CopiedBytes()
	}
	return m
}

func (m *mover) unfinished() int { return len(m.pending) + len(m.running) }

// step removes the moves that have finished, and starts the next ones. It can be repeated after any error.
func (m *mover) step(ctx context.Context) error {
	if m.unfinished() == 0 {
		return nil
	}
	moving, err := m.client.reassignments(ctx)
	if err != nil {
		return err
	}
	if err := m.checkOwnership(moving); err != nil {
		return err
	}
	brokers, err := m.client.brokers(ctx)
	if err != nil {
		return err
	}
	m.live = unfenced(brokers)
	states, deleted, err := partitions(ctx, m.client.kafka, m.topicsInUse()...)
	if err != nil {
		return err
	}
	for _, topic := range deleted {
		m.skip(topic)
	}
	unexpected := m.removeFinished(moving, states)
	if len(unexpected) == 0 && len(deleted) == 0 {
		unexpected = m.takePending(states)
	}
	if err := m.checkUnexpected(unexpected, states); err != nil {
		return err
	}
	return m.start(ctx)
}

// checkOwnership returns ErrConflict if a reassignment in progress is not a running move.
func (m *mover) checkOwnership(moving map[admin.Partition]admin.Reassignment) error {
	for _, p := range admin.Sorted(moving) {
		target := admin.TargetReplicas(moving[p])
		if m.running[p] == nil || !slices.Equal(m.running[p].To, target) {
			return fmt.Errorf(
				"%w: it is moving %s to the brokers %v. Wait until it has ended, and run this command again",
				ErrConflict, p, target)
		}
		m.running[p].isAccepted = true
	}
	return nil
}

// topicsInUse returns the topics of the running moves, and of all pending ones that one step may start.
func (m *mover) topicsInUse() []string {
	all := admin.Sorted(m.running)
	for _, move := range m.next(0, 0) {
		all = append(all, partitionOf(move))
	}
	return admin.TopicsOf(all)
}

// next returns the pending moves that may start while so many are running, and so many of these copy records.
func (m *mover) next(running, copying int) []planner.Move {
	for i, move := range m.pending {
		if len(move.Added()) > 0 {
			copying++
		}
		if copying > m.maxMoves || running+i >= itemsPerRequest {
			return m.pending[:i]
		}
	}
	return m.pending
}

// skip drops the moves of a topic that does not exist any more.
func (m *mover) skip(topic string) {
	m.pending = slices.DeleteFunc(m.pending, func(move planner.Move) bool { return move.Topic == topic })
	maps.DeleteFunc(m.running, func(p admin.Partition, _ *runningMove) bool { return p.Topic == topic })
	m.client.notifyf("Topic %s was deleted, so its moves are left out.", topic)
}

// removeFinished removes the moves that have reached their target. It returns those that have ended elsewhere.
func (m *mover) removeFinished(
	moving map[admin.Partition]admin.Reassignment, states map[admin.Partition]partitionState,
) (unexpected []admin.Partition) {
	finished := map[admin.Partition][]int32{}
	for _, p := range admin.Sorted(m.running) {
		_, isMoving := moving[p]
		switch move := m.running[p]; {
		case isMoving:
		case slices.Equal(states[p].Replicas, move.To):
			finished[p] = move.To
			delete(m.running, p)
		case move.isAccepted:
			unexpected = append(unexpected, p)
		}
	}
	if len(finished) > 0 {
		m.last = finished
	}
	return unexpected
}

// takePending makes the next moves running ones. They wait for adopted moves, and for their brokers. It returns the
// partition at which it has stopped because its replicas are not those of the plan.
func (m *mover) takePending(states map[admin.Partition]partitionState) (unexpected []admin.Partition) {
	copying := 0
	for _, move := range m.running {
		if move.isAdopted {
			return nil
		}
		copying += min(len(move.Added()), 1)
	}
	for _, move := range m.next(len(m.running), copying) {
		p := partitionOf(move)
		if len(m.stoppedOf(move)) > 0 {
			return nil
		}
		if !slices.Equal(states[p].Replicas, move.Replicas) {
			return []admin.Partition{p}
		}
		m.running[p], m.pending = &runningMove{Move: move}, m.pending[1:]
	}
	return nil
}

// stoppedOf returns the brokers without which a move cannot finish, and that are fenced.
func (m *mover) stoppedOf(move planner.Move) []int32 {
	return slices.DeleteFunc(slices.Clone(move.To), func(id int32) bool { return slices.Contains(m.live, id) })
}

// checkUnexpected returns ErrConflict if the metadata of a partition have contradicted the plan for longer than those
// of a broker can be behind.
func (m *mover) checkUnexpected(all []admin.Partition, states map[admin.Partition]partitionState) error {
	since := map[admin.Partition]time.Time{}
	for _, p := range all {
		first, isKnown := m.unexpected[p]
		if !isKnown {
			first = time.Now()
		}
		if time.Since(first) > m.client.lagTimeout {
			return fmt.Errorf("%w: %s is on the brokers %v. It has moved the partition, or cancelled its move. "+
				"Run this command again for a new plan", ErrConflict, p, states[p].Replicas)
		}
		since[p] = first
	}
	m.unexpected = since
	return nil
}

// start throttles the running moves, and then sends those that the controller does not have yet.
func (m *mover) start(ctx context.Context) error {
	transfers, needsThrottle := map[admin.Partition]admin.Transfer{}, false
	targets, changesFactor := map[admin.Partition][]int32{}, false
	for p, move := range m.running {
		if len(move.Added()) > 0 {
			transfers[p] = admin.NewTransfer(move.Replicas, move.To)
			needsThrottle = needsThrottle || !move.isThrottled
		}
		if !move.isAccepted {
			targets[p] = move.To
			changesFactor = changesFactor || len(move.To) != len(move.Replicas)
		}
	}
	if needsThrottle {
		if err := m.throttle.set(ctx, transfers, m.live); err != nil {
			return err
		}
		for p := range transfers {
			m.running[p].isThrottled = true
		}
	}
	if len(targets) == 0 {
		return nil
	}
	refused, err := admin.Reassign(ctx, m.client.kafka, targets, changesFactor)
	if err != nil {
		return fmt.Errorf("start reassignments: %w", err)
	}
	for p := range targets {
		m.running[p].isAccepted = refused[p] == nil
	}
	if all := admin.Sorted(refused); len(all) > 0 {
		return fmt.Errorf("move %s to the brokers %v: %w. Run the command again for a new plan",
			all[0], targets[all[0]], refused[all[0]])
	}
	return nil
}

// measure returns the progress, without the remaining time. A broker that does not respond has copied nothing.
func (m *mover) measure(ctx context.Context) Progress {
	p := m.total
	p.Moved = p.Partitions - m.unfinished()
	for _, move := range m.pending {
		p.BytesLeft += move.CopiedBytes()
	}
	if len(m.running) == 0 {
		if len(m.pending) > 0 {
			p.Stopped = m.stoppedOf(m.pending[0])
		}
		return p
	}
	storage := m.client.storage(ctx, m.live, admin.Sorted(m.running)...)
	for partition, move := range m.running {
		var size int64
		for _, id := range move.Replicas {
			size = max(size, storage[id].Size(partition))
		}
		for _, id := range move.Added() {
			p.BytesLeft += max(size-storage[id].Size(partition), 0)
		}
		p.Stopped = append(p.Stopped, m.stoppedOf(move.Move)...)
	}
	p.Stopped = slices.Compact(slices.Sorted(slices.Values(p.Stopped)))
	return p
}
