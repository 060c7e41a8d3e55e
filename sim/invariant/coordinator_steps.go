package invariant

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/record"
	"odradek/node/replicas"
	"odradek/node/wire"
)

// The Checker stands between each coordinator.Runtime and its state machine and log:
//
//	Runtime --steps----> coordinatorSteps --> state machine   none after its end; one response for each request
//	   `-----batches---> observedLog -------> log
//	                          |-------------> recordModel     rules of groups and of share partitions
//	                          `-------------> reloads         the next coordinator would have the same state

// recordModel has rules for the records of one kind of coordinator.
type recordModel interface {
	apply(e logEntry)
	// checkBatch checks the records since its last call, which were one batch.
	checkBatch() error
	// checkResponse checks a response against the records before its request.
	checkResponse(kmsg.Request, kmsg.Response) error
}

// coordinatorSteps checks one coordinator. It implements coordinator.StateMachine.
type coordinatorSteps struct {
	coordinator.StateMachine
	checker *Checker
	name    string // of the node and the partition
	replica *replicas.Replica
	runtime *coordinator.Runtime

	model    recordModel // nil: there is none
	reloads  reloads
	requests map[coordinator.Token]int16 // the API keys of those without a response
	isLoaded bool
}

// observeCoordinators lets a shard report the coordinators that it starts.
func (l *shardView) observeCoordinators() {
	type newState = func() coordinator.StateMachine
	shard, hasCoordinators := l.shard.(interface {
		ObserveCoordinators(func(*replicas.Replica, *coordinator.Runtime, newState))
	})
	if !hasCoordinators {
		return
	}
	shard.ObserveCoordinators(func(r *replicas.Replica, runtime *coordinator.Runtime, empty newState) {
		if l.node.HasOtherLog {
			return
		}
		c := &coordinatorSteps{
			checker:  l.checker,
			name:     fmt.Sprintf("node %d, %s-%d", id(l.node), r.Topic(), r.Key().Index),
			replica:  r,
			runtime:  runtime,
			requests: map[coordinator.Token]int16{},
			reloads: reloads{
				newState:    empty,
				isCompacted: r.Topic() != meta.ShareStateTopic,
				comparison:  comparison{fields: l.checker.storedFields},
			},
		}
		switch r.Topic() {
		case meta.OffsetsTopic:
			c.model = newGroupRecords()
		case meta.ShareStateTopic:
			c.model = &shareRecords{partitions: map[shareKey]shareEpochs{}}
		}
		runtime.Intercept(
			func(s coordinator.StateMachine, log coordinator.Log) (coordinator.StateMachine, coordinator.Log) {
				c.StateMachine = s
				return c, &observedLog{Log: log, steps: c}
			},
		)
		l.coordinators = append(l.coordinators, c)
	})
}

// checkCoordinatorStates compares the coordinators of a shard with their logs, as far as that is due.
func (l *shardView) checkCoordinatorStates() error {
	hasEnded := false
	for _, c := range l.coordinators {
		hasEnded = hasEnded || c.runtime.HasEnded()
		if c.reloads.isDue() && c.runtime.HasAppendedAll() {
			c.note(c.reloads.check(coordinator.Copy{State: c.StateMachine, Owners: c.runtime.Owners}))
		}
	}
	if hasEnded {
		l.coordinators = slices.DeleteFunc(
			l.coordinators,
			func(c *coordinatorSteps) bool { return c.runtime.HasEnded() },
		)
	}
	return l.checker.brokenRule
}

// note keeps a violation, unless err is nil.
func (c *coordinatorSteps) note(err error) {
	if err != nil {
		c.checker.brokenRule = cmp.Or(c.checker.brokenRule, fmt.Errorf("%w (%s)", err, c.name))
	}
}

// begin checks that the coordinator may take a step.
func (c *coordinatorSteps) begin(step string) {
	if c.runtime.HasEnded() {
		c.note(fmt.Errorf("coordinator-after-its-end: it takes the step %s", step))
	}
}

// end checks the responses of a step.
func (c *coordinatorSteps) end(out *coordinator.Outcome) {
	for _, r := range out.Responses {
		key, waits := c.requests[r.To]
		if !waits || key != r.Response.Key() {
			c.note(fmt.Errorf("response-without-request: it responds to %s", wire.KeyName(r.Response.Key())))
		}
		delete(c.requests, r.To)
	}
}

func (c *coordinatorSteps) Replay(r coordinator.Record, from coordinator.Origin) error {
	c.begin("Replay")
	return c.StateMachine.Replay(r, from)
}

func (c *coordinatorSteps) Loaded(now env.Time, out *coordinator.Outcome) {
	c.begin("Loaded")
	if !c.replica.Leads() {
		c.note(errors.New("coordinator-without-leadership: it becomes active"))
	}
	c.isLoaded = true
	c.StateMachine.Loaded(now, out)
	c.end(out)
}

func (c *coordinatorSteps) Handle(now env.Time, req *coordinator.Request, out *coordinator.Outcome) {
	c.begin("Handle")
	c.requests[req.Token] = req.Body.Key()
	isModelCurrent := c.model != nil && c.runtime.HasAppendedAll()
	c.StateMachine.Handle(now, req, out)
	c.end(out)
	_, waits := c.requests[req.Token]
	if isModelCurrent && !waits && len(out.Responses) == 1 {
		c.note(c.model.checkResponse(req.Body, out.Responses[0].Response))
	}
}

func (c *coordinatorSteps) HandleMessageResult(now env.Time, r *coordinator.MessageResult, out *coordinator.Outcome) {
	c.begin("HandleMessageResult")
	c.StateMachine.HandleMessageResult(now, r, out)
	c.end(out)
}

func (c *coordinatorSteps) HandleTimer(now env.Time, out *coordinator.Outcome) {
	c.begin("HandleTimer")
	c.StateMachine.HandleTimer(now, out)
	c.end(out)
}

// reportUnfinished reports the requests without a response, even those whose clients have disconnected. Those of a
// rebalance may wait for as long as other members like.
func (c *coordinatorSteps) reportUnfinished(v machine.Inventory) {
	for _, token := range slices.Sorted(maps.Keys(c.requests)) {
		if key := kmsg.Key(c.requests[token]); key != kmsg.JoinGroup && key != kmsg.SyncGroup {
			v.Unfinished("a request to a coordinator: "+key.Name(), [2]any{c, token})
		}
	}
}

// observedLog passes the batches that a coordinator loads and appends to its checks. It implements coordinator.Log.
type observedLog struct {
	coordinator.Log
	steps *coordinatorSteps
}

func (l *observedLog) Read(t *env.Task, from, end int64, maxBytes int) ([]byte, error) {
	chunk, err := l.Log.Read(t, from, end, maxBytes)
	for b, bad := range record.Batches(chunk) {
		if l.steps.isLoaded || bad != nil || record.Check(b) != nil {
			break
		}
		_ = l.add(b, b.BaseOffset()) // compaction hides the order of these records
	}
	return chunk, err
}

func (l *observedLog) Append(v *record.Validated) (last int64, err error) {
	l.steps.begin("Append")
	l.steps.note(l.add(v.Batch, l.End()))
	return l.Log.Append(v)
}

func (l *observedLog) Prune(before int64) {
	l.steps.reloads.prune(before)
	l.Log.Prune(before)
}

// add passes a batch to the checks, and returns the rule that it breaks.
func (l *observedLog) add(b record.Batch, offset int64) error {
	c := l.steps
	entries, err := entriesOf(b, offset, c.checker.compressor)
	c.reloads.add(entries)
	if c.model == nil || err != nil {
		return err
	}
	for _, e := range entries {
		c.model.apply(e)
	}
	return c.model.checkBatch()
}
