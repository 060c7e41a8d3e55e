package simulated

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/sim/hostile"
)

func tenantOptions(seed uint64, scenes ...int) hostile.TenantOptions {
	return hostile.TenantOptions{
		Seed: seed, Scenes: scenes, MaxBytes: 4 << 20, MaxMemory: 80 << 20, MaxRemaining: 48 << 20,
		Stay: 10 * time.Second, Timeout: 3 * time.Second,
	}
}

func newTenantCluster(t *testing.T, seed uint64) *Cluster {
	c := NewForTenant(seed, 1, hostile.ShortRunSettings())
	t.Cleanup(c.Close)
	return c
}

// The peak of the heap includes what became garbage during a collection, so it differs from run to run. Each scene
// therefore has its own cluster, and a limit of more than three times its usual peak.
func TestATenantLeavesNoHarm(t *testing.T) {
	for name, scene := range map[string]struct {
		number    int
		maxMemory int64
	}{"records": {1, 80 << 20}, "groups": {8, 160 << 20}} {
		t.Run(name, func(t *testing.T) {
			o := tenantOptions(0, scene.number)
			o.MaxMemory = scene.maxMemory
			report, err := hostile.RunTenant(newTenantCluster(t, 0), o)
			if err != nil {
				t.Fatal(err)
			}
			if report.Accepted < report.Refused {
				t.Errorf("most requests of the tenant have failed: %v", report)
			}
		})
	}
}

// ballast is memory that the checks take for that of a node.
var ballast []byte

func TestEachCheckOfTheSecondActFindsItsHarm(t *testing.T) {
	for checks, harm := range map[string]func(*Cluster){
		"too-much-memory memory-remains work-remains": func(c *Cluster) {
			var allocate func()
			allocate = func() {
				ballast = make([]byte, 120<<20)
				c.world.After(5*time.Second, allocate)
			}
			allocate()
		},
		"neighbor-not-served": func(c *Cluster) {
			sendAsAdmin(t, c, &kmsg.DeleteTopicsRequest{
				Version: 1, TimeoutMillis: 1000, TopicNames: []string{hostile.NeighborTopic},
			})
		},
		"node-stopped": func(c *Cluster) { c.world.Nodes()[0].Stop() },
	} {
		c, o := newTenantCluster(t, 1), tenantOptions(1)
		o.OnPhase = func(p hostile.Phase) {
			if p == hostile.During {
				harm(c)
			}
		}
		_, err := hostile.RunTenant(c, o)
		ballast = nil
		for check := range strings.FieldsSeq(checks) {
			if err == nil || !strings.Contains(err.Error(), check+":") {
				t.Errorf("want a failure of the check %s, got: %.500v", check, err)
			}
		}
	}
}
