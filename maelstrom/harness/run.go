package harness

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	"odradek/checker"
)

// Options configure a run.
type Options struct {
	Command           []string // command line of a node
	Nodes             int
	Seed              uint64
	Latency           Latency
	PartitionInterval time.Duration // mean time between network changes; 0: no partitions
	Duration          time.Duration // how long the clients run
	Workers           int           // number of concurrent clients, distributed over the nodes
	Rate              float64       // operations per second of all workers
	FinalReadTimeout  time.Duration // bound for the final reads; 0: 30 s
	LogDir            string        // directory for the nodes' standard error
	// Intercept wraps the calls of workers to nodes, to modify requests or replies. It may be
	// nil.
	Intercept func(callFunc) callFunc
}

// Outcome is the result of a run.
type Outcome struct {
	Result                 *checker.Result
	History                *checker.History
	Messages, LostMessages int   // between nodes
	Err                    error // protocol violation, unexpected exit, or incomplete final reads
}

func (o *Outcome) String() string {
	text := fmt.Sprintf("%v, %d messages between nodes, %d of them lost", o.Result, o.Messages, o.LostMessages)
	if o.Err != nil {
		text += "; FAILED: " + o.Err.Error()
	}
	return text
}

// Valid reports whether the history is valid and the run had no error.
func (o *Outcome) Valid() bool { return o.Err == nil && o.Result.Valid() }

// Run starts a cluster and runs clients of the workload kafka while the nemesis partitions and
// heals the network. Then it reads every key to its end and checks the history.
func Run(o Options) (*Outcome, error) {
	if o.FinalReadTimeout == 0 {
		o.FinalReadTimeout = defaultFinalReadTimeout
	}
	r, err := startRun(o)
	if err != nil {
		return nil, err
	}
	r.keyCount = func() int { return 3 + int(r.now()/int64(2*time.Second)) }
	err = r.awaitNodes()
	if err == nil {
		err = r.runWorkers(func(node string) func() error {
			w := r.newWorker(node)
			w.crash()
			return w.step
		})
	}
	if err == nil {
		err = r.readToEnd()
	}
	return r.checkHistory(errors.Join(err, r.cluster.stopAll()), nil), nil
}

// startRun starts the nodes.
func startRun(o Options) (*testRun, error) {
	net := newNet(o.Latency, newRand(o.Seed, "latency"))
	c, err := startCluster(net, o.Nodes, o.Command, o.LogDir)
	if err != nil {
		return nil, err
	}
	return &testRun{
		Options: o, net: net, cluster: c, runState: &runState{start: time.Now(), keyCount: func() int { return 1 }},
	}, nil
}

// testRun is the state of a run.
type testRun struct {
	Options
	*runState
	net         *Net
	cluster     *cluster
	workers     []*worker
	annotations []checker.Annotation
}

// newRand returns the random source for one purpose, derived from the seed.
func newRand(seed uint64, purpose string) *rand.Rand {
	var key [32]byte
	copy(key[:], fmt.Sprintf("%d %s", seed, purpose))
	return rand.New(rand.NewChaCha8(key))
}

// newWorker creates a worker that uses the given node.
func (r *testRun) newWorker(node string) *worker {
	w := &worker{
		runState: r.runState,
		history:  checker.NewHistory(),
		rng:      newRand(r.Seed, fmt.Sprintf("worker %d", len(r.workers))),
		call:     r.net.newCaller(node),
	}
	if r.Intercept != nil {
		w.call = r.Intercept(w.call)
	}
	r.workers = append(r.workers, w)
	return w
}

// newCaller returns a function that calls a node as a client of its own.
func (n *Net) newCaller(node string) callFunc {
	c := n.newClient()
	return func(kind string, fields map[string]any, reply any) error { return c.Call(node, kind, fields, reply) }
}

// awaitNodes waits until each node has appended a record, so that faults hit a working cluster.
func (r *testRun) awaitNodes() error {
	until := time.Now().Add(defaultFinalReadTimeout)
	for _, node := range r.cluster.nodeNames {
		w := r.newWorker(node)
		for acked := false; !acked; {
			w.crash()
			var err error
			acked, err = w.send()
			if err != nil {
				return err
			}
			if time.Now().After(until) {
				return fmt.Errorf("%s does not serve requests", node)
			}
		}
	}
	return nil
}

// runWorkers runs the workers and the nemesis for the configured duration. newStep returns the
// step function of a worker.
func (r *testRun) runWorkers(newStep func(node string) (step func() error)) error {
	ctx, cancel := context.WithTimeout(context.Background(), r.Duration)
	defer cancel()
	errs := make(chan error, r.Workers)
	pause := time.Duration(float64(time.Second) * float64(r.Workers) / r.Rate)
	for i := range r.Workers {
		step := newStep(r.cluster.nodeNames[i%r.Nodes])
		rng := newRand(r.Seed, fmt.Sprintf("pace %d", i))
		go func() { errs <- runPaced(ctx, pause, rng, step) }()
	}
	var nemesisDone sync.WaitGroup
	if r.PartitionInterval > 0 && r.Nodes > 1 {
		nemesisDone.Go(func() {
			r.annotations = nemesis(ctx, r.net, r.cluster.nodeNames, r.PartitionInterval,
				newRand(r.Seed, "nemesis"), r.now)
		})
	}
	var all error
	for range r.Workers {
		if err := <-errs; err != nil {
			all = errors.Join(all, err)
			cancel()
		}
	}
	nemesisDone.Wait()
	return all
}

func (r *testRun) checkHistory(err error, allow []string) *Outcome {
	var parts []*checker.History
	for _, w := range r.workers {
		parts = append(parts, w.history)
	}
	h := checker.Merge(parts...)
	for _, m := range r.annotations {
		h.Annotate(m.At, m.Kind, m.Text)
	}
	out := &Outcome{History: h, Err: err}
	out.Result = checker.Check(h,
		checker.Options{Allow: allow, EndMayLag: true, LeaderMayBeDeposed: true, CoordinatorMayBeDeposed: true})
	out.Messages, out.LostMessages = r.net.messageCounts()
	return out
}

// Name returns a short description of the run.
func (o Options) Name() string {
	parts := []string{fmt.Sprintf("seed %d: %d nodes, latency %v", o.Seed, o.Nodes, o.Latency)}
	if o.PartitionInterval > 0 && o.Nodes > 1 {
		parts = append(parts, "partitions")
	}
	return strings.Join(parts, ", ")
}
