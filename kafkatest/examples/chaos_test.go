//go:build synctests

package examples

import (
	"context"
	"flag"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/kafkatest"
)

// guideSeeds is the number of seeds in the first test of docs/develop/kafkatest.md.
const guideSeeds = 12

// scenario is a test of an application.
type scenario struct {
	application   Application
	isExactlyOnce bool
	hasShop       bool // the orders are written in transactions, to which faults apply
}

// run does what the first test of the guide does. check gets the result.
func (s scenario) run(t *testing.T, seed uint64, check testing.TB) {
	cluster := start(t, s.application)
	cluster.Chaos(seed)
	var shop *kgo.Client
	for i := range 100 {
		if s.hasShop {
			shop = placeOrder(t, cluster, shop, order(i))
		} else {
			cluster.Produce("orders", order(i))
		}
		time.Sleep(80 * time.Millisecond)
	}
	if s.isExactlyOnce {
		cluster.ExactlyOnce(check, "orders", "invoices", kafkatest.SameValue)
	} else {
		cluster.AtLeastOnce(check, "orders", "invoices", kafkatest.SameValue)
	}
}

// placeOrder tries once to write an order in a transaction. It returns the client for the next one, or nil.
func placeOrder(t *testing.T, cluster *kafkatest.Cluster, shop *kgo.Client, order *kgo.Record) *kgo.Client {
	if shop == nil {
		shop = cluster.Client(kgo.TransactionalID("shop"), kgo.DefaultProduceTopic("orders"))
	}
	if produceInTransaction(t.Context(), shop, order) != nil {
		return nil
	}
	return shop
}

func TestCorrectApplicationsSurviveChaos(t *testing.T) {
	for name, s := range map[string]scenario{
		"at least once": {application: Bill},
		"exactly once":  {application: BillExactlyOnce, isExactlyOnce: true},
	} {
		t.Run(name, func(t *testing.T) {
			kafkatest.Seeds(t, kafkatest.VirtualTime, 4, func(t *testing.T, seed uint64) { s.run(t, seed, t) })
		})
	}
}

// mistakes has each mistake with its finding, and the first seed of the theme that is aimed at it.
var mistakes = map[string]struct {
	scenario
	finding string
	seed    uint64
}{
	"commit before processing": {scenario{application: BillAfterCommit}, "lost", 0},
	"acks=1":                   {scenario{application: BillWithLeaderAck}, "lost", 1},
	"acks=0":                   {scenario{application: BillWithoutAck}, "lost", 1},
	"automatic commit":         {scenario{application: BillInBackground}, "lost", 0},
	"ignored errors":           {scenario{application: BillIgnoringErrors}, "lost", 1},
	"no idempotence":           {scenario{application: BillWithoutIdempotence, isExactlyOnce: true}, "repeated", 0},
	"work after revocation":    {scenario{application: BillAfterRevocation, isExactlyOnce: true}, "repeated", 2},
	"offsets outside":          {scenario{application: BillWithOffsetsOutside, isExactlyOnce: true}, "repeated", 0},
	"read_uncommitted":         {scenario{application: BillUncommitted, hasShop: true}, "read uncommitted", 1},
}

func TestChaosExposesEachMistake(t *testing.T) {
	const themes = 4
	for name, m := range mistakes {
		t.Run(name, func(t *testing.T) {
			for seed := m.seed; seed < 4*guideSeeds; seed += themes { // a run does not repeat, so leave room
				var result expectedFailure
				synctest.Test(t, func(t *testing.T) {
					result.TB = t
					m.run(t, seed, &result)
				})
				if strings.Contains(result.text, " "+m.finding+":") {
					return
				}
			}
			t.Errorf("no seed has the finding %q", m.finding)
		})
	}
}

var rates = flag.Bool("rates", false, "measure how many seeds expose each mistake")

func TestRatesOfMistakes(t *testing.T) {
	if !*rates {
		t.Skip("needs -rates")
	}
	for name, m := range mistakes {
		t.Run(name, func(t *testing.T) {
			var runs, exposed atomic.Int32
			kafkatest.Seeds(t, kafkatest.VirtualTime, guideSeeds, func(t *testing.T, seed uint64) {
				result := &expectedFailure{TB: t}
				m.run(t, seed, result)
				runs.Add(1)
				if strings.Contains(result.text, " "+m.finding+":") {
					exposed.Add(1)
					t.Logf("seed %d exposes %s", seed, name)
				}
			})
			fmt.Printf("rate: %d of %d seeds expose %s\n", exposed.Load(), runs.Load(), name)
			isCommon := name == "commit before processing" || name == "acks=1" // every seed is aimed at these
			if exposed.Load() == 0 || (isCommon && exposed.Load() <= runs.Load()/2) {
				t.Error("too few seeds expose the mistake")
			}
		})
	}
}

func TestAnOrderlyRebalanceRepeatsOrdersOnlyWithoutACommitOnRevocation(t *testing.T) {
	for protocol, opts := range map[string][]kgo.Opt{"classic": nil, "consumer": {kgo.ServerSideBalancer()}} {
		for _, isCorrect := range []bool{true, false} {
			synctest.Test(t, func(t *testing.T) {
				application := BillWithoutCommitOnRevocation
				if isCorrect {
					application = billWithAutoCommit
				}
				cluster := kafkatest.Start(t)
				cluster.CreateTopics(3, "orders", "invoices")
				cluster.Run(func(ctx context.Context) error {
					rarely := kgo.AutoCommitInterval(time.Minute)
					return application(ctx, append(append(cluster.ClientOptions(), rarely), opts...))
				})
				for i := range 20 {
					cluster.Produce("orders", order(i))
				}
				<-cluster.Inject("at 1s group billing add-member")
				result := &expectedFailure{TB: t}
				cluster.ExactlyOnce(result, "orders", "invoices", kafkatest.SameValue)
				if (result.text == "") != isCorrect {
					t.Errorf("%s protocol, correct application: %v; result: %q", protocol, isCorrect, result.text)
				}
			})
		}
	}
}
