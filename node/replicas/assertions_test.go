package replicas

import (
	"testing"

	"odradek/node/assert"
	"odradek/node/config"
	"odradek/node/meta"
)

func TestAReplicaThatIsNeededIsNotDeleted(t *testing.T) {
	r := &Replica{topic: &topic{}}
	s := &Set{staticConfig: &config.Broker{NodeID: 1}, replicas: map[meta.PartitionKey]*Replica{r.key: {}}}
	for name, do := range map[string]func(){
		"in the ISR":    func() { s.assertNotNeeded(r, &meta.Partition{ISR: []int32{1}}) },
		"in the ELR":    func() { s.assertNotNeeded(r, &meta.Partition{ELR: []int32{1}}) },
		"has come back": func() { s.assertNoSuccessor(r) },
	} {
		if assert.Catch(do) == "" {
			t.Errorf("%s: no assertion fails", name)
		}
	}
}
