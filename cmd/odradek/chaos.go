package main

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"odradek/cmd/odradek/internal/dev"
)

// chaosCmd sends commands to the cluster of `odradek dev --faults`.
type chaosCmd struct {
	Port int `help:"The --port of odradek dev." default:"9092"`

	Inject      chaosInjectCmd      `cmd:"" help:"Cause the faults of a plan, such as 'at 0s node 1 crash 5s'."`
	Start       chaosStartCmd       `cmd:"" help:"Draw faults from a seed until heal or a check."`
	Heal        chaosHealCmd        `cmd:"" help:"End all faults, and wait until all replicas are in sync."`
	ExactlyOnce chaosExactlyOnceCmd `cmd:"" help:"Check that an application has written one output for each input, in order."`
	AtLeastOnce chaosAtLeastOnceCmd `cmd:"" help:"The same, but an input may have several outputs."`
}

// Help returns the text of --help above the flags.
func (*chaosCmd) Help() string {
	return `The cluster must run with "odradek dev --faults" or "odradek dev --chaos SEED". The exit status is 1 if a
check finds a wrong result, and 2 if a command cannot be carried out. See docs/develop/kafkatest.md.`
}

// Exit codes of the chaos command besides 0.
const (
	exitChaosWrongResult = 1
	exitChaosFailed      = 2
)

// send sends a command, and prints the response.
func (c *chaosCmd) send(command string, query url.Values, body string) error {
	addr := dev.Plan{Port: c.Port}.CommandAddr()
	resp, err := http.Post("http://"+addr+"/"+command+"?"+query.Encode(), "text/plain", strings.NewReader(body))
	if err != nil {
		const advice = `; run the cluster with "odradek dev --faults", and give the same --port`
		return exitError{exitChaosFailed, err.Error() + advice}
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		return exitError{exitChaosFailed, err.Error()}
	}
	if resp.StatusCode != http.StatusOK && resp.StatusCode != dev.StatusWrongResult {
		return exitError{exitChaosFailed, strings.TrimSpace(string(text))}
	}
	fmt.Print(string(text))
	if resp.StatusCode == dev.StatusWrongResult {
		return exitError{code: exitChaosWrongResult}
	}
	return nil
}

type chaosInjectCmd struct {
	Plan string `arg:"" help:"Faults with semicolons between them, or a file with them. Times count from now."`
	Wait bool   `help:"Return when the last fault has ended."`
}

// Help returns the text of --help above the flags.
func (*chaosInjectCmd) Help() string {
	return `Examples of all faults. Nodes are numbered from 0, and * stands for all topics, groups or ids.

  at 0s node 1 crash 5s                   kill -9, and a restart after 5 s
  at 0s node 1 power-cut 5s
  at 0s node 1 stop 5s
  from 0s to 5s node 1 pause
  from 0s to 5s net partition 1|0,2,clients
  from 0s to 5s link 1>clients block
  at 0s topic orders:0 move-leader
  at 0s group billing move-coordinator
  at 0s txn billing-1 move-txn-coordinator
  at 0s group billing rebalance
  at 0s api Produce fail NOT_ENOUGH_REPLICAS
  at 0s api OffsetCommit drop-response
  from 0s to 5s api Produce delay 300ms
  from 0s to 5s node 1 lag 300ms
  at 0s group billing add-member
  at 0s txn billing-1 abort
  at 0s app kill                          the command after "odradek dev --faults --"

A fault can wait for request:API, ack:API or rebalance. Then the node may be any or all:

  at 0s on ack:Produce node any crash 1s`
}

// Run sends the plan.
func (c *chaosInjectCmd) Run(chaos *chaosCmd) error {
	query := url.Values{}
	if c.Wait {
		query.Set("wait", "")
	}
	return chaos.send("inject", query, textOrFile(c.Plan))
}

type chaosStartCmd struct {
	Seed uint64 `arg:"" help:"Determines the faults."`
}

// Run begins the chaos.
func (c *chaosStartCmd) Run(chaos *chaosCmd) error {
	return chaos.send("start", url.Values{"seed": {fmt.Sprint(c.Seed)}}, "")
}

type chaosHealCmd struct{}

// Run ends all faults.
func (*chaosHealCmd) Run(chaos *chaosCmd) error { return chaos.send("heal", nil, "") }

// checkedTopics are the arguments of a check.
type checkedTopics struct {
	Input  string `arg:"" help:"The topic that the application reads."`
	Output string `arg:"" help:"The topic that it writes."`
	Match  string `help:"What an output has in common with its input: value or key." enum:"value,key" default:"value"`
}

func (t checkedTopics) query() url.Values {
	return url.Values{"input": {t.Input}, "output": {t.Output}, "match": {t.Match}}
}

type chaosExactlyOnceCmd struct{ checkedTopics }

// Run prints the verdict.
func (c *chaosExactlyOnceCmd) Run(chaos *chaosCmd) error {
	return chaos.send("exactly-once", c.query(), "")
}

type chaosAtLeastOnceCmd struct{ checkedTopics }

// Run prints the verdict.
func (c *chaosAtLeastOnceCmd) Run(chaos *chaosCmd) error {
	return chaos.send("at-least-once", c.query(), "")
}
