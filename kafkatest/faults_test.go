package kafkatest_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/kafkatest"
)

// simulate runs a test in virtual time, with three nodes and the topics "in" and "out" of one partition.
func simulate(t *testing.T, test func(*testing.T, *kafkatest.Cluster)) {
	synctest.Test(t, func(t *testing.T) {
		cluster := kafkatest.StartCluster(t, 3)
		cluster.CreateTopics(1, "in", "out")
		test(t, cluster)
	})
}

func produce(cluster *kafkatest.Cluster, topic string, values ...string) {
	for _, value := range values {
		cluster.Produce(topic, kgo.KeyStringRecord("key", value))
	}
}

func wantValues(t *testing.T, cluster *kafkatest.Cluster, topic string, want ...string) {
	t.Helper()
	var got []string
	for _, r := range cluster.Records(topic) {
		got = append(got, string(r.Value))
	}
	if !slices.Equal(got, want) {
		t.Errorf("%s has %q, want %q", topic, got, want)
	}
}

func otherNodes(node int) []int { return []int{(node + 1) % 3, (node + 2) % 3} }

// probe sends a request to a node on a new connection.
func probe(cluster *kafkatest.Cluster, node int) error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_, err := cluster.Client().SeedBrokers()[node].Request(ctx, kmsg.NewPtrMetadataRequest())
	return err
}

func isTimeout(err error) bool {
	timeout, isNetError := errors.AsType[net.Error](err)
	return isNetError && timeout.Timeout()
}

func TestAnotherNodeTakesOverAfterEachFaultOfTheLeader(t *testing.T) {
	isRefused := func(err error) bool { return errors.Is(err, syscall.ECONNREFUSED) }
	for name, c := range map[string]struct {
		cause     func(*kafkatest.Cluster, int)
		isSymptom func(error) bool // what a client sees at the node
	}{
		"kill":      {(*kafkatest.Cluster).Kill, isRefused},
		"stop":      {(*kafkatest.Cluster).Stop, isRefused},
		"power cut": {(*kafkatest.Cluster).PowerCut, isTimeout},
		"pause":     {(*kafkatest.Cluster).Pause, isTimeout},
		"partition": {
			func(cluster *kafkatest.Cluster, node int) { cluster.Partition([]int{node}, otherNodes(node)) },
			func(err error) bool { return err == nil },
		},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T, cluster *kafkatest.Cluster) {
				produce(cluster, "in", "a")
				old := cluster.Leader("in", 0)
				c.cause(cluster, old)
				if err := probe(cluster, old); !c.isSymptom(err) {
					t.Errorf("a request to the old leader: %v", err)
				}
				produce(cluster, "in", "b")
				if cluster.Leader("in", 0) == old {
					t.Error("the leader is the same")
				}
				cluster.Heal()
				for cluster.Leader("in", 0) != old {
					cluster.MoveLeader("in", 0)
				}
				wantValues(t, cluster, "in", "a", "b")
			})
		})
	}
}

func TestAPartitionOfTheClientsLeavesTheLeaderInPlace(t *testing.T) {
	simulate(t, func(t *testing.T, cluster *kafkatest.Cluster) {
		leader := cluster.Leader("in", 0)
		cluster.Partition([]int{leader}, []int{kafkatest.Clients})
		time.Sleep(10 * time.Second)
		if err := probe(cluster, leader); !isTimeout(err) || cluster.Leader("in", 0) != leader {
			t.Errorf("leader %d became %d; a request to it: %v", leader, cluster.Leader("in", 0), err)
		}
		cluster.Heal()
		if err := probe(cluster, leader); err != nil {
			t.Error(err)
		}
	})
}

func TestRecordsSurviveAPowerCutOfAllNodes(t *testing.T) {
	simulate(t, func(t *testing.T, cluster *kafkatest.Cluster) {
		produce(cluster, "in", "a", "b")
		for node := range 3 {
			cluster.PowerCut(node)
		}
		for node := range 3 {
			cluster.Restart(node)
		}
		wantValues(t, cluster, "in", "a", "b")
	})
}

func TestAKilledNodeRefusesTCPAndReturnsAtItsAddress(t *testing.T) {
	cluster := kafkatest.StartCluster(t, 3)
	cluster.CreateTopics(1, "in")
	client := cluster.Client(kgo.DefaultProduceTopic("in"), kgo.MetadataMinAge(10*time.Millisecond))
	node := cluster.Leader("in", 0)
	send(t, client, "a", nil)
	cluster.Kill(node)
	if _, err := net.Dial("tcp", cluster.Addrs[node]); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("a dial to the killed node: %v", err)
	}
	send(t, client, "b", nil)
	cluster.Restart(node)
	if _, err := client.SeedBrokers()[node].Request(t.Context(), kmsg.NewPtrMetadataRequest()); err != nil {
		t.Error(err)
	}
	dropped := cluster.DropResponse(kmsg.Produce)
	send(t, client, "c", nil)
	<-dropped
	wantValues(t, cluster, "in", "a", "b", "c")
}

// send produces a record to the default topic of a client.
func send(t *testing.T, client *kgo.Client, value string, want error) {
	t.Helper()
	if err := client.ProduceSync(t.Context(), kgo.KeyStringRecord("key", value)).FirstErr(); !errors.Is(err, want) {
		t.Fatalf("produce %q: %v, want %v", value, err, want)
	}
}

func TestCoordinatorsMove(t *testing.T) {
	simulate(t, func(t *testing.T, cluster *kafkatest.Cluster) {
		group, txn := cluster.Coordinator("g"), cluster.TransactionCoordinator("t")
		cluster.MoveCoordinator("g")
		if cluster.Coordinator("g") == group || cluster.TransactionCoordinator("t") != txn {
			t.Error("not only the group has moved")
		}
		cluster.MoveTransactionCoordinator("t")
		if cluster.TransactionCoordinator("t") == txn {
			t.Error("the transactional id has not moved")
		}
	})
}

func TestMembersLoseTheirPartitionsInARebalanceAndGetThemAgain(t *testing.T) {
	for name, opts := range map[string][]kgo.Opt{
		"classic": nil, "static": {kgo.InstanceID("one")}, "consumer": {kgo.ServerSideBalancer()},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T, cluster *kafkatest.Cluster) {
				events := make(chan string, 100)
				note := func(event string) func(context.Context, *kgo.Client, map[string][]int32) {
					return func(_ context.Context, _ *kgo.Client, partitions map[string][]int32) {
						if len(partitions) > 0 {
							events <- event
						}
					}
				}
				cluster.Client(append(opts, kgo.ConsumerGroup("g"), kgo.ConsumeTopics("in"), kgo.DisableAutoCommit(),
					kgo.OnPartitionsAssigned(note("assigned")), kgo.OnPartitionsLost(note("lost")))...)
				<-events
				cluster.Rebalance("g")
				time.Sleep(10 * time.Second)
				if len(events) != 2 || <-events != "lost" || <-events != "assigned" {
					t.Error("the member has not lost and regained its partition")
				}
			})
		})
	}
}

func TestASessionTimesOutInVirtualTime(t *testing.T) {
	simulate(t, func(t *testing.T, cluster *kafkatest.Cluster) {
		ctx, crash := context.WithCancel(t.Context())
		produce(cluster, "in", "a")
		member := cluster.Client(kgo.WithContext(ctx), kgo.ConsumerGroup("g"), kgo.ConsumeTopics("in"))
		member.PollFetches(ctx)
		crash()
		for _, step := range []struct {
			wait    time.Duration
			members int
		}{{40 * time.Second, 1}, {6 * time.Second, 0}} {
			time.Sleep(step.wait)
			groups, err := kadm.NewClient(cluster.Client()).DescribeGroups(t.Context(), "g")
			if err != nil || len(groups["g"].Members) != step.members {
				t.Fatalf("%+v, want %d members: %v", groups, step.members, err)
			}
		}
	})
}

func TestOnlyTheChosenRequestFailsAndIsNotCarriedOut(t *testing.T) {
	simulate(t, func(t *testing.T, cluster *kafkatest.Cluster) {
		client := func(id, topic string) *kgo.Client {
			return cluster.Client(kgo.ClientID(id), kgo.DefaultProduceTopic(topic))
		}
		cluster.FailRequest(kmsg.Produce, kerr.InvalidRecord, kafkatest.ForTopic("out"), kafkatest.FromClient("chosen"))
		send(t, client("chosen", "in"), "other topic", nil)
		send(t, client("other", "out"), "other client", nil)
		chosen := client("chosen", "out")
		send(t, chosen, "refused", kerr.InvalidRecord)
		send(t, chosen, "next", nil)
		wantValues(t, cluster, "out", "other client", "next")
	})
}

func TestARequestWithADroppedResponseIsCarriedOut(t *testing.T) {
	simulate(t, func(t *testing.T, cluster *kafkatest.Cluster) {
		client := cluster.Client(kgo.DefaultProduceTopic("out"), kgo.DisableIdempotentWrite())
		send(t, client, "a", nil)
		cluster.MoveLeader("out", 0) // the old leader refuses the next request, which must not count
		cluster.DropResponse(kmsg.Produce)
		send(t, client, "b", nil)
		wantValues(t, cluster, "out", "a", "b", "b")
	})
}

// recorder is a test whose log and failures are only noted.
type recorder struct {
	testing.TB
	mu       sync.Mutex
	log      strings.Builder
	failure  string
	cleanups []func()
}

// record runs a test, and returns its log and its failures.
func record(t *testing.T, test func(testing.TB)) (log, failure string) {
	r := &recorder{TB: t}
	var running sync.WaitGroup
	running.Go(func() { test(r) })
	running.Wait()
	for _, cleanup := range slices.Backward(r.cleanups) {
		cleanup()
	}
	return r.log.String(), r.failure
}

func (r *recorder) Write(p []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.log.Write(p)
}

func (r *recorder) Output() io.Writer                 { return r }
func (r *recorder) Cleanup(cleanup func())            { r.cleanups = append(r.cleanups, cleanup) }
func (r *recorder) Error(args ...any)                 { r.failure += fmt.Sprint(args...) }
func (r *recorder) Errorf(format string, args ...any) { r.failure += fmt.Sprintf(format, args...) }

func (r *recorder) Fatalf(format string, args ...any) {
	r.Errorf(format, args...)
	runtime.Goexit()
}

func TestMistakesInATestAreExplained(t *testing.T) {
	type cluster = *kafkatest.Cluster
	for want, mistake := range map[string]func(testing.TB, cluster){
		"numbered from 0 to 0":          func(_ testing.TB, c cluster) { c.Kill(1) },
		"there is no node 5":            func(_ testing.TB, c cluster) { c.Inject("from 0s to 1s net partition 0|5") },
		"none can be on both":           func(_ testing.TB, c cluster) { c.Partition([]int{0}, []int{0}) },
		"only one replica":              func(_ testing.TB, c cluster) { c.MoveLeader("in", 0) },
		`no topic "typo"`:               func(_ testing.TB, c cluster) { c.Inject("at 0s topic typo move-leader") },
		"no partition 7":                func(_ testing.TB, c cluster) { <-c.Inject("at 1s topic in:7 move-leader") },
		"only the simulator has wipe":   func(_ testing.TB, c cluster) { c.Inject("at 1s node 0 wipe 1s") },
		"Write is not an API":           func(_ testing.TB, c cluster) { c.Inject("at 1s api Write drop-response") },
		"OOPS is not an error of Kafka": func(_ testing.TB, c cluster) { c.Inject("at 1s api Fetch fail OOPS") },
		"roll is not a trigger":         func(_ testing.TB, c cluster) { c.Inject("at 1s on roll node 0 crash 1s") },
		"did not happen":                func(_ testing.TB, c cluster) { c.DropResponse(kmsg.EndTxn) },
		"TOPIC_ALREADY_EXISTS":          func(_ testing.TB, c cluster) { c.CreateTopics(1, "in") },
		"UNKNOWN_TOPIC_OR_PARTITION":    func(_ testing.TB, c cluster) { produce(c, "typo", "a") },
		"nothing to check": func(t testing.TB, c cluster) {
			c.AtLeastOnce(t, "in", "out", kafkatest.SameValue)
		},
		"remove the property": func(t testing.TB, _ cluster) { kafkatest.Start(t, "listeners=PLAINTEXT://:1") },
		"no node is up": func(_ testing.TB, c cluster) {
			c.Kill(0)
			c.Records("in")
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			_, failure := record(t, func(t testing.TB) {
				c := kafkatest.Start(t)
				c.CreateTopics(1, "in", "out")
				mistake(t, c)
			})
			if !strings.Contains(failure, want) {
				t.Errorf("the failure is %q, want %q in it", failure, want)
			}
		})
	}
}
