//go:build synctests

package examples

import (
	"flag"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"odradek/kafkatest"
)

var seeds = flag.Uint64("seeds", 3, "number of seeds for chaos")

// forEachSeed runs an application under chaos in virtual time, and then calls check.
func forEachSeed(t *testing.T, application Application, check func(*testing.T, *kafkatest.Cluster)) {
	for seed := range *seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cluster := start(t, application)
				cluster.Chaos(seed)
				for i := range 200 {
					cluster.Produce("orders", order(i))
					time.Sleep(100 * time.Millisecond)
				}
				check(t, cluster)
			})
		})
	}
}

func TestBillLosesNothingUnderChaos(t *testing.T) {
	forEachSeed(t, Bill, func(t *testing.T, cluster *kafkatest.Cluster) {
		cluster.AtLeastOnce(t, "orders", "invoices", kafkatest.SameValue)
	})
}

func TestTransactionsBillExactlyOnceUnderChaos(t *testing.T) {
	forEachSeed(t, BillExactlyOnce, func(t *testing.T, cluster *kafkatest.Cluster) {
		cluster.ExactlyOnce(t, "orders", "invoices", kafkatest.SameValue)
	})
}
