package verify

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/streams/internal/core"
)

var errReplaced = errors.New("the instance starts again with another version")

// rollout replaces the instances by those of another version, one after the other.
type rollout struct {
	plans   []*core.Plan
	wanted  *core.Plan
	running map[*simInstance]*core.Plan // only its size and its set of values are used

	// The topic APP-topology.
	schemas  map[string]core.Schema
	versions core.Versions
}

// deployment is the version of an instance.
type deployment struct {
	version   *core.Plan
	replaceAt time.Duration // 0 while the version is the wanted one
}

func (i *simInstance) isOutdated() bool {
	if i.version == i.rollout.wanted {
		i.replaceAt = 0
		return false
	}
	i.replaceAt = cmp.Or(i.replaceAt, i.world.Now()+i.upTo(2*time.Second))
	return i.version == nil || i.world.Now() >= i.replaceAt
}

// prepareVersion does what kafka.Client does before it joins the group.
func (i *simInstance) prepareVersion(c *simClient) (*core.Plan, error) {
	r := i.rollout
	if i.isOutdated() {
		i.version, i.replaceAt = r.wanted, 0
	}
	r.running[i] = i.version
	if slices.ContainsFunc(slices.Collect(maps.Values(r.running)), func(p *core.Plan) bool { return p != i.version }) {
		i.seen["two versions at once"]++
	}
	plan := new(*i.version)
	if err := i.checkUpgrade(c, plan); err != nil {
		return nil, err
	}
	maps.Copy(r.schemas, plan.Schemas())
	c.recordVersion = func() error {
		err := i.checkUpgrade(c, plan)
		if err == nil {
			i.countStart(plan.Version)
			r.versions = r.versions.With(plan.Version)
			plan.Earlier = r.versions
		}
		return err
	}
	return plan, nil
}

func (i *simInstance) countStart(v *core.Version) {
	switch versions := i.rollout.versions; {
	case len(versions) == 0 || versions.Last().ID == v.ID:
	case slices.Contains(versions, v):
		i.seen["rollback"]++
	default:
		i.seen["upgrade"]++
	}
}

// checkUpgrade returns errReplaced if a version is refused.
func (i *simInstance) checkUpgrade(c *simClient, plan *core.Plan) error {
	r, commits := i.rollout, core.Commits{}
	for _, task := range plan.Tasks {
		found, err := c.Committed(task.Inputs())
		for ; errors.Is(err, core.ErrUnstable); found, err = c.Committed(task.Inputs()) {
			i.sleep(20 * time.Millisecond)
		}
		if err != nil {
			return err
		}
		maps.Copy(commits, found)
	}
	plan.Earlier = r.versions
	if _, err := plan.CheckUpgrade(commits); err == nil && plan.CheckSchemas(r.schemas) == nil {
		return nil
	}
	i.giveUpVersion()
	return errReplaced
}

// giveUpVersion replaces a refused version by the one that started last, or else by any.
func (i *simInstance) giveUpVersion() {
	r := i.rollout
	i.seen["refused start"]++
	last := slices.IndexFunc(r.plans, func(p *core.Plan) bool { return p.Version == r.versions.Last() })
	if r.wanted == i.version && last >= 0 && r.plans[last] != i.version {
		r.wanted = r.plans[last]
	} else if r.wanted == i.version {
		r.wanted = r.plans[i.world.Rand.IntN(len(r.plans))]
	}
	i.version = nil
}

// interrupt stops an instance that is outdated, and often crashes one that has committed a part of a fill.
func (i *simInstance) interrupt(c *simClient, w *core.Worker) error {
	random := i.world.Rand
	if i.isOutdated() {
		if random.IntN(2) == 0 {
			return errCrashed
		}
		return cmp.Or(w.Commit(), c.leave(), errReplaced)
	}
	if !i.isHealed() && isFilling(w) && random.IntN(8) == 0 {
		if err := w.Commit(); err != nil || !isFilling(w) {
			return err
		}
		i.seen["crash in a fill"]++
		return errCrashed
	}
	return nil
}

func isFilling(w *core.Worker) bool {
	return slices.ContainsFunc(w.Status().Tasks, func(t core.TaskStatus) bool { return t.Unfilled > 0 })
}

func (c *simClient) leave() error {
	req := kmsg.LeaveGroupRequest{Group: c.plan.Name, Members: []kmsg.LeaveGroupRequestMember{{MemberID: c.MemberID}}}
	resp, err := req.RequestWith(c.Context, c)
	if err != nil {
		return err
	}
	return kerr.ErrorForCode(resp.ErrorCode)
}

// deployVersions changes the wanted version until the faults end.
func (p *process) deployVersions() {
	r := p.rollout
	for p.sleep(p.upTo(6 * time.Second)); !p.isHealed() && !p.ended; p.sleep(p.upTo(6 * time.Second)) {
		r.wanted = r.plans[p.world.Rand.IntN(len(r.plans))]
	}
}

// awaitOneVersion returns when all instances have a version that has started, and no other one will follow.
func (p *process) awaitOneVersion() {
	r := p.rollout
	p.repeat(func() error {
		plans := slices.Collect(maps.Values(r.running))
		isMixed := slices.ContainsFunc(plans, func(plan *core.Plan) bool { return plan != r.wanted })
		if !p.isHealed() || isMixed || r.versions.Last() != r.wanted.Version {
			return errReplaced
		}
		return nil
	})
}
