package replicas

import (
	"testing"

	"odradek/node/assert"
	"odradek/node/meta"
)

func TestAReplicaThatIsNeededIsNotDeleted(t *testing.T) {
	s := newSet(t)
	r, here := newReplica(s, 0), []int32{s.shard.nodeID()}
	s.replicas.add(newReplica(s, 0))
	for name, do := range map[string]func(){
		"in the ISR":    func() { s.assertNotNeeded(r, &meta.Partition{Leader: -1, ISR: here}) },
		"in the ELR":    func() { s.assertNotNeeded(r, &meta.Partition{Leader: -1, ELR: here}) },
		"has come back": func() { s.assertNoSuccessor(r) },
	} {
		if assert.Catch(do) == "" {
			t.Errorf("%s: no assertion fails", name)
		}
	}
}
