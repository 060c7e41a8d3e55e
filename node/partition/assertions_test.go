package partition

import (
	"testing"

	"odradek/node/assert"
	"odradek/node/storage"
	"odradek/node/storage/manifest"
)

// SilentOwner is the owner of a replica in tests that need neither a controller nor a leader.
type SilentOwner struct{}

func (SilentOwner) Name() string                  { return "partition" }
func (SilentOwner) AlterPartition(Proposal)       {}
func (SilentOwner) FetchReady()                   {}
func (SilentOwner) LeaderLacksRecords(_, _ int32) {}

func TestAnUnsafeStepOfALeaderFailsAnAssertion(t *testing.T) {
	for name, do := range map[string]func(p *Partition){
		"not durable here":  func(p *Partition) { p.leader.followers[0].durableEnd = 1; p.leader.assertCommittable(1) },
		"not on a follower": func(p *Partition) { p.local.state.ISR = []int32{1, 3}; p.leader.assertCommittable(0) },
		"ISR too small":     func(p *Partition) { p.local.state.MinISR = 3; p.leader.assertCommittable(0) },
		"not on one joining": func(p *Partition) {
			p.leader.pending = &isrChange{joining: 3}
			p.leader.assertCommittable(0)
		},
		"joins without records": func(p *Partition) { p.leader.proposeISR([]int32{1, 2, 3}, 3) },
		"removes itself":        func(p *Partition) { p.leader.proposeISR([]int32{2}, -1) },
		"truncates":             func(p *Partition) { p.follower.assertTruncatable(0) },
	} {
		p := New(1)
		p.local.state = State{Leader: 1, Replicas: []int32{1, 2, 3}, ISR: []int32{1, 2}, MinISR: 2}
		p.local.state.BrokerStatus = func(int32) (int64, bool) { return 1, true }
		p.SetOwner(SilentOwner{}, 0)
		p.leader.followers = []*progress{{id: 2}, {id: 3, durableEnd: -1}}
		p.local.log = storage.NewIdleLog(manifest.IdleLog{}, &storage.Config{})
		p.leader.assertCommittable(0)
		if assert.Catch(func() { do(p) }) == "" {
			t.Errorf("%s: no assertion fails", name)
		}
	}
}
