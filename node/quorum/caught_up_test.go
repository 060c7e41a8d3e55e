package quorum_test

import (
	"testing"

	"odradek/node/env"
	"odradek/node/quorum"
)

// A voter whose metadata log was deleted has nothing to replay, but it is not caught up: its node
// would act on empty metadata.
func TestVotersWithoutALogCatchUpWithAllCommittedEntries(t *testing.T) {
	for name, remembers := range map[string]bool{
		"leader that counts on it": true, "leader that does not know it": false,
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(3, 3)
			w.startAll()
			if !w.tickUntil(400, func() bool { w.propose(); return w.leader() != nil && len(w.acked) >= 20 }) {
				t.Fatal(w.report())
			}
			w.tickUntil(20, func() bool { return false })
			n := w.nodes[2]
			n.kill(false)
			n.runTask(t, func(task *env.Task, o quorum.Options) error {
				return task.Do(env.Disk{Kind: env.Remove, Path: o.Dir}).Err
			})
			if !remembers {
				for _, other := range w.nodes[:2] {
					other.kill(false)
				}
			}
			w.startAll()
			committed := len(w.committed)
			caughtUp := func() bool { return n.ready && n.q.CaughtUp() }
			for range 100 {
				w.now.Mono += quorum.TickInterval
				for _, n := range w.nodes {
					if n.ready {
						n.q.Tick(w.now, n.out)
					}
				}
				for range maxEvents {
					if caughtUp() && len(n.state) < committed {
						t.Fatalf("caught up with %d of %d records", len(n.state), committed)
					}
					if !w.processEvent() {
						break
					}
				}
			}
			if n.q.Outdated() != remembers || caughtUp() == remembers {
				t.Errorf("outdated: %v, caught up: %v; %v", n.q.Outdated(), caughtUp(), w.report())
			}
		})
	}
}
