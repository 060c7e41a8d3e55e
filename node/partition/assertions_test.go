package partition

import (
	"testing"

	"odradek/node/assert"
	"odradek/node/storage"
)

// SilentOwner is the owner of a replica in tests that need neither a controller nor a leader.
type SilentOwner struct{}

func (SilentOwner) Name() string                  { return "partition" }
func (SilentOwner) AlterPartition(Proposal)       {}
func (SilentOwner) FetchReady()                   {}
func (SilentOwner) LeaderLacksRecords(_, _ int32) {}

func TestAnUnsafeStepOfALeaderFailsAnAssertion(t *testing.T) {
	for name, do := range map[string]func(p *Partition){
		"not durable here":  func(p *Partition) { p.leading.followers[0].durableEnd = 1; p.assertCommittable(1) },
		"not on a follower": func(p *Partition) { p.state.ISR = []int32{1, 3}; p.assertCommittable(0) },
		"ISR too small":     func(p *Partition) { p.state.MinISR = 3; p.assertCommittable(0) },
		"not on one joining": func(p *Partition) {
			p.leading.pending = &isrChange{joining: 3}
			p.assertCommittable(0)
		},
		"joins without records": func(p *Partition) { p.proposeISR([]int32{1, 2, 3}, 3) },
		"removes itself":        func(p *Partition) { p.proposeISR([]int32{2}, -1) },
		"truncates":             func(p *Partition) { p.assertTruncatable(0) },
	} {
		p := New(1)
		p.state = State{Leader: 1, Replicas: []int32{1, 2, 3}, ISR: []int32{1, 2}, MinISR: 2}
		p.state.BrokerStatus = func(int32) (int64, bool) { return 1, true }
		p.SetOwner(SilentOwner{}, 0)
		p.leading.followers = []*follower{{id: 2}, {id: 3, durableEnd: -1}}
		p.log = storage.NewIdleLog(storage.IdleLog{}, &storage.Config{})
		p.assertCommittable(0)
		if assert.Catch(func() { do(p) }) == "" {
			t.Errorf("%s: no assertion fails", name)
		}
	}
}
