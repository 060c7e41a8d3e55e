//go:build interop

package torture

import (
	"context"
	"errors"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/internal/frames"
	"odradek/kafkatest"
	"odradek/node/wire"
)

// proxy carries the connections of all clients. As the nemesis of the run, it arms its trigger.
type proxy struct {
	trigger
	mu          sync.Mutex // the lock of the trigger and the handlers
	t           *testing.T
	handle      handler
	connections sync.WaitGroup
}

// violationTimeout limits the wait for a request with which the proxy can break its promise.
const violationTimeout = 3 * time.Minute

func (p *proxy) Inject(ctx context.Context, _ string, _ []int32) error {
	p.mu.Lock()
	p.isArmed = true
	p.mu.Unlock()
	select {
	case <-p.happened:
		return nil
	case <-ctx.Done():
		return errors.New("the clients have sent no request with which the promise can be broken")
	}
}

func (*proxy) Heal(context.Context, string, int32) error { return nil }

func (p *proxy) dial(ctx context.Context, network, address string) (net.Conn, error) {
	node, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	near, far := net.Pipe()
	c := &connection{proxy: p, client: far, node: node, requests: make(chan wire.Request, 100)}
	c.open, c.close = context.WithCancel(context.Background())
	p.connections.Go(c.read)
	p.connections.Go(c.serve)
	return near, nil
}

// connection is the connection of a client, with one to the node.
type connection struct {
	*proxy
	client, node net.Conn
	open         context.Context
	close        context.CancelFunc
	requests     chan wire.Request
}

func (c *connection) read() {
	defer close(c.requests)
	defer c.close()
	defer c.node.Close()
	for {
		frame, err := frames.Read(c.client, nil, wire.MaxResponse)
		if err != nil {
			return
		}
		req, err := wire.ParseRequest(frame, wire.DefaultLimits)
		if err != nil {
			c.t.Error(err)
			return
		}
		c.requests <- req
	}
}

func (c *connection) serve() {
	defer c.client.Close()
	for req := range c.requests {
		var all []*exchange // a handler may take further requests
		var ids []int32
		var add func(wire.Request) *exchange
		add = func(req wire.Request) *exchange {
			x := &exchange{trigger: &c.trigger, req: req.Body, send: c.send, wait: c.wait}
			x.next = func() *exchange {
				c.mu.Unlock()
				defer c.mu.Lock()
				if req, ok := <-c.requests; ok {
					return add(req)
				}
				return nil
			}
			all, ids = append(all, x), append(ids, req.CorrelationID)
			return x
		}
		c.mu.Lock()
		c.handle(add(req))
		for _, x := range all {
			forward[kmsg.Response](x)
		}
		c.mu.Unlock()
		for i, x := range all {
			_, _ = c.client.Write(wire.AppendResponse(nil, ids[i], x.resp)) // read notices a closed connection
		}
	}
}

func (c *connection) send(req kmsg.Request) kmsg.Response {
	c.mu.Unlock()
	defer c.mu.Lock()
	resp, err := frames.RoundTrip(c.node, 0, "proxy", req)
	if err != nil {
		_ = c.client.Close() // the client must not get the empty response
		return req.ResponseKind()
	}
	return resp
}

func (c *connection) wait(event <-chan struct{}) {
	c.mu.Unlock()
	defer c.mu.Lock()
	select {
	case <-event:
	case <-c.open.Done():
	}
}

// runBehindProxy follows a plan with the checks that any broker gets, which are weaker than Config.Strict.
func runBehindProxy(t *testing.T, c Config, handle handler, plan string) *Result {
	node := kafkatest.Start(t)
	p := &proxy{trigger: trigger{happened: make(chan struct{})}, t: t, handle: handle}
	defer p.connections.Wait()
	c.Client = []kgo.Opt{
		kgo.SeedBrokers(node.Addr), kgo.Dialer(p.dial), kgo.ProducerBatchCompression(kgo.NoCompression()),
	}
	c.RequestTimeout = 30 * time.Second // a timeout could discard the one response that is wrong
	c.RecoveryTimeout, c.KeepTopics = violationTimeout, true
	steps, err := ParsePlan(plan)
	must(t, err)
	r, err := Run(t.Context(), c, Faults{Nemesis: p, Plan: steps})
	must(t, err)
	return r
}

// concurrentRuns exceeds the usual number of cores, because a run mostly waits.
const concurrentRuns = 6

func TestEachViolationIsFoundAndNamed(t *testing.T) {
	promises := documentedPromises(t)
	slots := make(chan struct{}, concurrentRuns)
	var all sync.WaitGroup
	for _, v := range violations() {
		for _, workload := range strings.Fields(v.workloads) {
			slots <- struct{}{}
			all.Go(func() {
				defer func() { <-slots }()
				t.Run(workload+"/"+v.name, func(t *testing.T) { v.check(t, workload, promises[v.promise].anomaly) })
			})
		}
	}
	all.Wait()
}

func (v violation) check(t *testing.T, workload, anomaly string) {
	c := v.config
	c.Workloads, c.Partitions = []string{workload}, 1
	r := runBehindProxy(t, c, v.newHandler(), "violate 0; heal 0; recover; wait 1s; recover")
	t.Log(r.Counts)
	if r.Count(anomaly) == 0 {
		t.Fatalf("no %s in:\n%v", anomaly, r)
	}
	// Porcupine confirms the checker without a name of its own. A busy machine can make too little progress.
	expected := append(strings.Fields(v.consequences), anomaly, "porcupine-illegal", tooLittleProgress)
	for _, found := range r.Counts {
		if !slices.Contains(expected, found.Name) {
			t.Errorf("%s does not follow from the violation:\n%v", found.Name, r)
		}
	}
}

func TestARunWithoutAViolationIsValid(t *testing.T) {
	rewrite := onFetched(func(_ *exchange, p *kmsg.FetchResponseTopicPartition) {
		editRecords(&p.RecordBatches, func(int64, *kmsg.Record) bool { return true })
	})
	for _, timestamps := range []string{"CreateTime", "LogAppendTime"} {
		t.Run(timestamps, func(t *testing.T) {
			t.Parallel()
			c := Config{Partitions: 1, TopicConfigs: map[string]string{"message.timestamp.type": timestamps}}
			r := runBehindProxy(t, c, rewrite, "wait 10s; recover")
			if !r.Valid() || len(r.Workloads) != len(workloadKinds) {
				t.Error(r)
			}
		})
	}
}
