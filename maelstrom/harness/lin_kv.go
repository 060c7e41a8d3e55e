package harness

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/anishathalye/porcupine"

	"odradek/maelstrom"
)

// RunLinKV is like Run with the workload lin-kv: each of a few keys must be a linearizable
// register.
func RunLinKV(o Options) (*LinKVResult, error) {
	r, err := startRun(o)
	if err != nil {
		return nil, err
	}
	all := &LinKVResult{}
	err = r.awaitNodes()
	if err == nil {
		err = r.runWorkers(func(node string) func() error {
			p := &linKVWorker{runState: r.runState, result: all, call: r.net.newCaller(node), rng: r.newWorkerRand()}
			p.process = p.lastProcess.Add(1)
			return p.step
		})
	}
	all.Err = errors.Join(err, r.cluster.stopAll())
	all.check()
	all.Messages, all.LostMessages = r.net.messageCounts()
	return all, nil
}

// newWorkerRand returns the random source of the next worker.
func (r *testRun) newWorkerRand() *rand.Rand {
	return newRand(r.Seed, fmt.Sprintf("register %d", r.lastProcess.Load()))
}

// LinKVResult is the result of a lin-kv run.
type LinKVResult struct {
	mu                     sync.Mutex
	ops                    []porcupine.Operation
	Verdict                porcupine.CheckResult
	Completed, Uncertain   int // operations with known and with unknown outcome
	Messages, LostMessages int
	Err                    error
}

// Valid reports whether the history is linearizable and the run had no error.
func (r *LinKVResult) Valid() bool { return r.Err == nil && r.Verdict == porcupine.Ok }

func (r *LinKVResult) String() string {
	text := fmt.Sprintf(
		"linearizable: %v, %d operations, %d with unknown outcome, %d messages between nodes, %d of them lost",
		r.Verdict, r.Completed, r.Uncertain, r.Messages, r.LostMessages)
	if r.Err != nil {
		text += "; FAILED: " + r.Err.Error()
	}
	return text
}

// check checks the history with Porcupine.
func (r *LinKVResult) check() {
	for i := range r.ops {
		if out := r.ops[i].Output.(linKVOutput); out.known {
			r.Completed++
		} else {
			r.Uncertain++
		}
	}
	r.Verdict = porcupine.CheckOperationsTimeout(linKVModel(), r.ops, 30*time.Second)
}

func (r *LinKVResult) add(op porcupine.Operation) {
	r.mu.Lock()
	r.ops = append(r.ops, op)
	r.mu.Unlock()
}

// linKVWorker sends random operations to one node.
type linKVWorker struct {
	*runState
	result  *LinKVResult
	call    callFunc
	rng     *rand.Rand
	process int32
}

func (p *linKVWorker) step() error {
	in := linKVInput{
		key:  p.rng.IntN(4),
		kind: []string{"read", "write", "cas"}[p.rng.IntN(3)],
		from: p.rng.IntN(5),
		to:   p.rng.IntN(5),
	}
	fields := map[string]any{"key": in.key}
	switch in.kind {
	case "write":
		fields["value"] = in.to
	case "cas":
		fields["from"], fields["to"] = in.from, in.to
	}
	var got struct{ Value int }
	op := porcupine.Operation{ClientId: int(p.process), Input: in, Call: p.now()}
	err := p.call(in.kind, fields, &got)
	op.Return = p.now()
	var e *maelstrom.Error
	if err != nil && !errors.As(err, &e) {
		return err
	}
	output := linKVOutput{known: true, value: got.Value}
	switch {
	case err == nil:
	case e.Code == maelstrom.KeyDoesNotExist:
		output.missing = true
	case e.Code == maelstrom.PreconditionFailed:
		output.mismatch = true
	case e.Code.Definite() || in.kind == "read":
		return nil
	default:
		output, op.Return = linKVOutput{}, math.MaxInt64
		p.process = p.lastProcess.Add(1)
	}
	op.Output = output
	p.result.add(op)
	return nil
}
