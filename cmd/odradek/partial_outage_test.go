package main

import (
	"net"
	"strings"
	"sync"
	"testing"

	"odradek/kafkatest"
)

// runAll runs commands at the same time. Each must succeed, and print a text. Their input is one line.
func (at odradekCLI) runAll(t *testing.T, wanted map[string]string) {
	t.Helper()
	var all sync.WaitGroup
	for line, want := range wanted {
		all.Go(func() {
			var out, errs string
			var code int
			if words := strings.Fields(line); strings.HasPrefix(line, "kafka-") {
				c := command(
					append(append([]string{"tools", words[0], "--bootstrap-server"}, string(at)), words[1:]...)...)
				c.Stdin = strings.NewReader("new\n")
				r := runProcess(c)
				out, errs, code = r.Stdout, r.Stderr, r.Code
			} else {
				out, errs, code, _ = at.exec("new\n", append(words, "--request-timeout", "1m")) // the code is -1 then
			}
			if code != 0 || !strings.Contains(out, want) {
				t.Errorf("%s: exit %d, want %q:\n%s%s", line, code, want, out, errs)
			}
		})
	}
	all.Wait()
}

func TestCommandsWorkWhileOneBootstrapServerResponds(t *testing.T) {
	t.Parallel()
	c := kafkatest.StartCluster(t, 3, "offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1",
		"group.initial.rebalance.delay.ms=0", "auto.leader.rebalance.enable=false")
	createOn(t, c.Client(), "a", []int32{0, 1})
	direct := odradekCLI(c.Addrs[0])
	direct.mustRun(t, "first\n", "produce", "a", "--transactional-id", "x")
	direct.mustRun(t, "", "consume", "a", "--group", "g", "--from-beginning", "-c", "1")
	for c.Coordinator("g") == 2 {
		c.MoveCoordinator("g")
	}
	for c.TransactionCoordinator("x") == 2 {
		c.MoveTransactionCoordinator("x")
	}
	silent, err := net.Listen("tcp", "127.0.0.1:0") // the kernel accepts connections
	requireNoError(t, err)
	defer silent.Close()
	at := odradekCLI(strings.Join([]string{silent.Addr().String(), freeAddr(t), c.Addrs[2], c.Addrs[0]}, ","))

	c.Partition([]int{2}, []int{kafkatest.Clients}) // it is silent, and stays in the metadata
	at.runAll(t, map[string]string{
		"cluster describe":                              "Broker 2 does not respond",
		"topic describe a":                              "Leader: 0",
		"topic list":                                    "a\n",
		"produce a":                                     "",
		"produce a --transactional-id y":                "",
		"consume a -o 0 -c 1":                           "first",
		"consume a -G h -o earliest -c 1":               "first",
		"group describe g":                              "CURRENT-OFFSET",
		"group reset-offsets g --topic a --to-earliest": "NEW-OFFSET",
		"transaction describe x":                        "CompleteCommit",
		"kafka-consumer-groups --describe --group g":    "CURRENT-OFFSET",
		"kafka-console-consumer --topic a --from-beginning --max-messages 1": "first",
	})

	c.Kill(2) // these need every broker that is not fenced
	at.runAll(t, map[string]string{
		"group list": "g\n", "transaction list": "CompleteCommit", "transaction find-hanging": "",
		"kafka-consumer-groups --list": "g\n",
	})
}

func TestCommandsNeedOnlyThePartitionsThatTheyName(t *testing.T) {
	t.Parallel()
	c := kafkatest.StartCluster(t, 3, "offsets.topic.num.partitions=1", "min.insync.replicas=1")
	createOn(t, c.Client(), "a", []int32{2}, []int32{0})
	at := odradekCLI(c.Addrs[0])
	at.mustRun(t, "first\n", "produce", "a", "-p", "1")
	c.Coordinator("g") // creates the offsets topic while it has three brokers
	c.Kill(2)
	at.awaitOutput(t, "cluster describe", "Partition a-0 has no leader", "Only the brokers [2] have all its records")
	at.runAll(t, map[string]string{
		"consume a -p 1 -o earliest -e":                   "first",
		"consume a -p 1 -o @0 -c 1":                       "first",
		"produce a -p 1":                                  "",
		"dead-letters list a -p 1":                        "",
		"group reset-offsets g --topic a:1 --to-earliest": "NEW-OFFSET",
		"kafka-console-consumer --topic a --partition 1 --offset 0 --max-messages 1": "first",
	})
}
