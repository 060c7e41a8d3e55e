package core

import (
	"cmp"
	"slices"
)

// acceptableLag is the number of changelog records that an instance may have to restore when it
// takes over a task from an instance that has them.
const acceptableLag = 10_000

// Member is what an instance reports when it joins the group.
type Member struct {
	Address    string               `json:"address"`
	Generation int32                `json:"generation"` // in which it got its active tasks
	Tasks      map[TaskID]LocalTask `json:"tasks"`
}

// LocalTask is what an instance has of a task.
type LocalTask struct {
	Active   bool  `json:"active,omitempty"`
	CaughtUp bool  `json:"caughtUp,omitempty"` // a standby within acceptableLag
	Position int64 `json:"position,omitempty"` // the sum of the positions of its stores
}

// Assignment is the work of one instance.
type Assignment struct {
	Active  []TaskID          `json:"active"`
	Standby []TaskID          `json:"standby"`
	WarmUp  []TaskID          `json:"warmUp"` // standbys that request a rebalance when they have caught up
	Owners  map[TaskID]string `json:"owners"` // addresses, for the active tasks of all instances
}

// none is the index of no member.
const none = -1

// assignor has the intermediate results of Assign. Members are indexes.
type assignor struct {
	plan    *Plan
	members []Member
	all     []int
	owner   []int   // by task: the member that runs it now
	newest  []int64 // by task: the highest position
	target  []int   // by task: the member that runs it in the end
	load    []int   // by member: the number of targets
	inStage map[*Stage][]int
	result  []Assignment
}

// Assign returns an assignment for each member. Repeated rebalances spread the tasks evenly, those
// of each stage and all together. A task moves only to a member that has most of its state, and
// only after a rebalance in which its owner gave it up.
func Assign(plan *Plan, members []Member, standbys int) []Assignment {
	a := newAssignor(plan, members)
	for task, owner := range a.owner {
		if owner == none {
			a.setTarget(TaskID(task), a.leastLoadedWarm(TaskID(task)))
		}
	}
	for _, stage := range plan.Stages {
		for a.moveOne(a.inStage[stage], stage.FirstTask, stage.FirstTask+TaskID(stage.Partitions)) {
		}
	}
	for a.moveOne(a.load, 0, TaskID(len(plan.Tasks))) {
	}
	for task := range TaskID(len(plan.Tasks)) {
		a.addStandbys(task, a.addActive(task), standbys)
	}
	return a.result
}

func newAssignor(plan *Plan, members []Member) *assignor {
	a := &assignor{plan: plan, members: members, load: make([]int, len(members)), inStage: map[*Stage][]int{}}
	owners := map[TaskID]string{}
	for m := range members {
		a.all, a.result = append(a.all, m), append(a.result, Assignment{Owners: owners})
	}
	for _, stage := range plan.Stages {
		a.inStage[stage] = make([]int, len(members))
	}
	for task := range TaskID(len(plan.Tasks)) {
		owner, newest := none, int64(0)
		for m, member := range members {
			newest = max(newest, member.Tasks[task].Position)
			if member.Tasks[task].Active && (owner == none || member.Generation > members[owner].Generation) {
				owner = m
			}
		}
		a.owner, a.newest, a.target = append(a.owner, owner), append(a.newest, newest), append(a.target, none)
		if owner != none {
			a.setTarget(task, owner)
		}
	}
	return a
}

func (a *assignor) stageLoad(task TaskID) []int { return a.inStage[a.plan.Tasks[task].Stage] }

func (a *assignor) setTarget(task TaskID, m int) {
	if previous := a.target[task]; previous != none {
		a.load[previous]--
		a.stageLoad(task)[previous]--
	}
	a.target[task] = m
	a.load[m]++
	a.stageLoad(task)[m]++
}

// lag returns the number of changelog records by which a member is behind the best one.
func (a *assignor) lag(task TaskID, m int) int64 {
	local := a.members[m].Tasks[task]
	if local.CaughtUp || m == a.owner[task] {
		return 0 // members report at different times, so their positions differ
	}
	return a.newest[task] - local.Position
}

// leastLoadedWarm returns the member with the fewest tasks among those that can take over at once.
func (a *assignor) leastLoadedWarm(task TaskID) int {
	inStage := a.stageLoad(task)
	return slices.MinFunc(a.all, func(x, y int) int {
		lagX, lagY := a.lag(task, x), a.lag(task, y)
		return cmp.Or(cmp.Compare(max(lagX, acceptableLag), max(lagY, acceptableLag)),
			inStage[x]-inStage[y], a.load[x]-a.load[y], cmp.Compare(lagX, lagY))
	})
}

// moveOne makes the load more even by moving the task in [first, end) that has the least to
// restore. It reports whether there was such a task.
func (a *assignor) moveOne(load []int, first, end TaskID) bool {
	most, least := slices.Max(load), slices.Min(load)
	if most-least < 2 {
		return false
	}
	best, to := first, none
	for task := first; task < end; task++ {
		from, inStage := a.target[task], a.stageLoad(task)
		for m := 0; m < len(load) && load[from] == most; m++ {
			if load[m] == least && inStage[m] < inStage[from] && (to == none || a.lag(task, m) < a.lag(best, to)) {
				best, to = task, m
			}
		}
	}
	a.setTarget(best, to)
	return true
}

// addActive takes the next step from the owner of a task to its target. It returns the member
// that runs the task after this step.
func (a *assignor) addActive(task TaskID) int {
	owner, next := a.owner[task], a.target[task]
	if a.lag(task, next) > acceptableLag {
		a.result[next].WarmUp = append(a.result[next].WarmUp, task)
		next = owner
		if next == none {
			next = a.leastLoadedWarm(task)
		}
	}
	if r := &a.result[next]; owner == none || owner == next {
		r.Active, r.Owners[task] = append(r.Active, task), a.members[next].Address
	} else {
		r.Standby = append(r.Standby, task) // until the owner has committed, and joins again
	}
	return next
}

func (a *assignor) addStandbys(task TaskID, active, n int) {
	if len(a.plan.Tasks[task].Stage.Stores) == 0 {
		return
	}
	others := slices.DeleteFunc(slices.Clone(a.all), func(m int) bool { return m == active || m == a.target[task] })
	slices.SortStableFunc(others, func(x, y int) int {
		return cmp.Or(cmp.Compare(a.lag(task, x), a.lag(task, y)), len(a.result[x].Standby)-len(a.result[y].Standby))
	})
	for _, m := range others[:min(n, len(others))] {
		a.result[m].Standby = append(a.result[m].Standby, task)
	}
}
