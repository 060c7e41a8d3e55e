package meta

import (
	"testing"

	"odradek/node/assert"
)

func TestAnUnsafeChangeOfAPartitionFailsAnAssertion(t *testing.T) {
	all := []int32{1, 2, 3}
	p := &Partition{Leader: 1, Replicas: all, ISR: []int32{1, 2}}
	for name, next := range map[string]partitionState{
		"leader was not in sync":  {leader: 3, replicas: all, isr: []int32{3}},
		"leader has lost storage": {leader: 2, replicas: all, isr: []int32{2}, lostReplicas: []int32{2}},
		"leader is not in ISR":    {leader: 1, replicas: all, isr: []int32{2}},
		"member is no replica":    {leader: 1, replicas: all, isr: []int32{1, 4}},
		"member of ISR and ELR":   {leader: 1, replicas: all, isr: []int32{1}, elr: []int32{1}},
	} {
		if assert.Catch(func() { next.assertSafe(&Topic{}, p, p.ISR) }) == "" {
			t.Errorf("%s: no assertion fails", name)
		}
	}
}
