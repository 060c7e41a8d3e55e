package campaign

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/quorum"
	"odradek/node/recovery"
	"odradek/sim/cluster"
	"odradek/sim/exemption"
	"odradek/sim/world"
)

// Recovery is an operator who follows "Rebuild the quorum" in docs/operate/recovery.md. Each step runs the code of
// "odradek cluster recover" as a process of its node. It is interrupted at times, and then repeated.
type Recovery struct {
	Operator *Operator
	Params   Params
	Absent   []*world.Node // they are not surveyed, and join some time after the others have started
	IsStale  bool          // the newest metadata are lost: the operator passes --force and --adopt-topics

	chosen  *world.Node // the controller that becomes the only voter
	surveys map[*world.Node]*recovery.Survey
	isDone  bool
	err     error
}

// IsDone reports whether all nodes were started again, or the recovery has failed.
func (r *Recovery) IsDone() bool { return r.isDone }

// Err returns why the command has refused, or why its last step has failed.
func (r *Recovery) Err() error { return r.err }

// Start stops all nodes, and begins with the first step.
func (r *Recovery) Start() {
	w := r.Operator.w
	r.surveys = map[*world.Node]*recovery.Survey{}
	var present, controllers []*world.Node
	for _, n := range w.Nodes() {
		n.Hold()
		world.OneOf(w.Rand, n.Kill, n.PowerCut, n.Stop)()
		if slices.Contains(r.Absent, n) {
			continue
		}
		present = append(present, n)
		if slices.Contains(r.Params.Cluster.Voters(), n.Index()) {
			controllers = append(controllers, n)
		}
	}
	r.chosen = world.OneOf(w.Rand, controllers...)
	others := slices.DeleteFunc(present, func(n *world.Node) bool { return n == r.chosen })
	when(w, func() bool { return !slices.ContainsFunc(w.Nodes(), isRunning) }, func() {
		r.runOnEach(others, r.save, func() { r.rebuild(others) })
	})
}

func isRunning(n *world.Node) bool { return !n.Down() }

// when calls then as soon as a condition holds.
func when(w *world.World, condition func() bool, then func()) {
	if condition() {
		then()
		return
	}
	w.After(time.Millisecond, func() { when(w, condition, then) })
}

// step is a command on a node.
type step func(t *env.Task, n *world.Node, b *config.Broker) error

// runOnEach runs a step on the nodes in turn, each until it succeeds, and then calls then.
func (r *Recovery) runOnEach(nodes []*world.Node, run step, then func()) {
	if len(nodes) == 0 {
		then()
		return
	}
	w, n := r.Operator.w, nodes[0]
	settings := cluster.Load(r.Params.Settings(n.Index()), nil)
	r.err = fmt.Errorf("a command on node %d does not end", n.Index())
	n.RunTool(recovery.NewJob(func(t *env.Task) error {
		if err := run(t, n, settings); !errors.Is(err, env.ErrCancelled) {
			r.err = err
		}
		return nil
	}))
	if process := n.Incarnation(); w.Rand.IntN(3) == 0 {
		w.After(w.RandomDuration(0, 20*time.Millisecond), func() {
			if n.Incarnation() == process {
				world.OneOf(w.Rand, n.Kill, n.PowerCut)()
			}
		})
	}
	when(w, n.Down, func() {
		if errors.Is(r.err, errAccepted) {
			r.isDone = true
			return
		}
		if r.err == nil {
			r.runOnEach(nodes[1:], run, then)
			return
		}
		w.After(50*time.Millisecond, func() { r.runOnEach(nodes, run, then) })
	})
}

// save is the command with --save.
func (r *Recovery) save(t *env.Task, n *world.Node, b *config.Broker) error {
	s, err := recovery.Read(t, b)
	if err != nil {
		return err
	}
	file, err := s.Encode()
	if err != nil {
		return err
	}
	r.surveys[n], err = recovery.Decode(file, meta.SupportedLevel(b))
	return errors.Join(err, checkTruncatedFile(file))
}

// rebuild runs the command on the chosen controller, and lets the others join.
func (r *Recovery) rebuild(others []*world.Node) {
	w := r.Operator.w
	isIntact := false
	decideAndApply := func(t *env.Task, _ *world.Node, b *config.Broker) error {
		own, err := recovery.Read(t, b)
		if err != nil {
			return err
		}
		req := recovery.Request{Config: b, Own: own, Nonce: w.Rand.Uint32(), AdoptTopics: r.IsStale, Force: r.IsStale}
		for _, n := range others {
			req.Others = append(req.Others, r.surveys[n])
		}
		if err := checkRefusals(req); err != nil {
			return err
		}
		req.Store, err = recovery.ReadStore(t, b)
		if err != nil {
			return err
		}
		plan, err := recovery.Decide(req)
		isIntact = errors.Is(err, recovery.ErrIntact)
		switch {
		case isIntact:
			return nil
		case errors.Is(err, recovery.ErrRecovered):
			return recovery.Sync(t, b)
		case err != nil:
			return err
		}
		t.Out().Logf(env.Info, "%v", plan)
		r.reportChoice(plan)
		isOffline := func(p recovery.Partition) bool { return p.Outcome == recovery.Offline }
		if slices.ContainsFunc(plan.Partitions, isOffline) {
			r.Operator.mustElect = true
		}
		for _, p := range plan.Partitions {
			if w.Exempts(exemption.RecoveredDeletion, p.MissedStart > 0) {
				r.Operator.clients.AllowDeletedRecords(p.Topic, p.Index)
			}
		}
		_, err = recovery.Apply(t, b, plan, w.Rand)
		if err != nil {
			return err
		}
		return errors.Join(r.checkAdvice(req, plan), checkJoinIsRefused(t, req))
	}
	r.runOnEach([]*world.Node{r.chosen}, decideAndApply, func() {
		if isIntact { // the copies were not older after all
			r.startNodes(func() {})
			return
		}
		r.runOnEach(others, join, func() { r.startNodes(r.addVoters) })
	})
}

// reportChoice passes the copies of a plan to the world's observer.
func (r *Recovery) reportChoice(plan *recovery.Plan) {
	var chosen quorum.Position
	var copies []quorum.Position
	for _, c := range plan.Copies {
		copies = append(copies, c.Copy.History.Position())
		if c.IsChosen {
			chosen = c.Copy.History.Position()
		}
	}
	if report := r.Operator.w.OnRecovery; report != nil {
		report(chosen, copies)
	}
}

// join is the command with --join.
func join(t *env.Task, n *world.Node, b *config.Broker) error {
	n.CountMetadataLoss()
	_, err := recovery.Join(t, b)
	return err
}

// startNodes starts all nodes, the absent ones with their old log. Later these join, and then is called.
func (r *Recovery) startNodes(then func()) {
	w := r.Operator.w
	for _, n := range w.Nodes() {
		n.HasOtherLog = false
		w.After(w.RandomDuration(0, 200*time.Millisecond), n.Release)
	}
	w.After(w.RandomDuration(201*time.Millisecond, time.Second), func() {
		for _, n := range r.Absent {
			n.Hold()
			n.Kill()
		}
		r.runOnEach(r.Absent, join, func() {
			for _, n := range r.Absent {
				n.Release()
			}
			then()
			r.isDone = true
		})
	})
}

// addVoters gives all other controllers their votes back.
func (r *Recovery) addVoters() {
	for _, i := range r.Params.Cluster.Voters() {
		if n := r.Operator.w.Nodes()[i]; n != r.chosen && !r.Operator.inProgress[i] {
			r.Operator.inProgress[i] = true
			r.Operator.addVoter(n, true)
		}
	}
}
