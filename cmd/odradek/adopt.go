package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"odradek/node/adopt"
	"odradek/node/broker"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/host"
	"odradek/node/host/security"
	"odradek/node/logdir"
)

// adoptCmd converts the directories of a stopped node from Kafka to Odradek, or back (docs/operate/adopt.md).
type adoptCmd struct {
	Config   string   `help:"The server.properties file of this node." type:"existingfile" required:""`
	Override []string `help:"Property that overrides the file, as for serve. Repeatable." placeholder:"KEY=VALUE" sep:"none"`
	DryRun   bool     `help:"Only list what would be refused or lost. The node may be running."`
	Undo     bool     `help:"Give the directories to Kafka, with all that was written since the adoption."`
}

// Help returns the text above the flags.
func (*adoptCmd) Help() string {
	return "Stop all nodes of the cluster cleanly, run the command on each, and start them all: Kafka and Odradek " +
		"cannot be in one cluster. No record is copied. After an interruption, repeat the command, with or without " +
		"--undo. See docs/operate/adopt.md."
}

// Run converts the node.
func (c *adoptCmd) Run() error {
	settings, err := (&serveCmd{Config: c.Config, Override: c.Override}).loadConfig()
	if err != nil {
		return err
	}
	return c.run(settings, func(text string) { fmt.Println(text) })
}

func (c *adoptCmd) run(b *config.Broker, report func(string)) (err error) {
	readState := func(t *env.Task) (adopt.State, error) { return adopt.ReadState(t, b) }
	state, err := runOnFiles(readState) // before the lock creates directories
	if err == nil && !c.DryRun {
		unlock, lockErr := lockStoppedNode(b)
		if lockErr != nil {
			return lockErr
		}
		defer func() { err = errors.Join(err, unlock()) }()
		state, err = runOnFiles(readState)
	}
	if err == nil && state == adopt.Interrupted {
		if c.DryRun {
			return errInterruptedAdoption
		}
		report("An earlier run was interrupted: restoring the files of Kafka.")
		state, err = runOnFiles(func(t *env.Task) (adopt.State, error) { return adopt.OfKafka, adopt.Restore(t, b) })
	}
	switch {
	case err != nil:
		return err
	case c.Undo && state == adopt.OfKafka:
		report(fmt.Sprintf("Nothing to do: node %d has the files of Kafka.", b.NodeID))
	case !c.Undo && state == adopt.OfOdradek:
		report(fmt.Sprintf("Nothing to do: node %d has the files of Odradek.", b.NodeID))
	default:
		return c.convert(b, report)
	}
	return nil
}

func lockStoppedNode(b *config.Broker) (unlock func() error, err error) {
	if err := checkOwner(logdir.AllDirs(b)); err != nil {
		return nil, err
	}
	unlock, err = host.LockDirs(logdir.AllDirs(b))
	if err != nil {
		return nil, fmt.Errorf("%w. Stop all nodes first; only --dry-run works beside a running one", err)
	}
	return unlock, nil
}

// convert makes a plan, reports it, and applies it.
func (c *adoptCmd) convert(b *config.Broker, report func(string)) error {
	makePlan, result, next := adopt.FromKafka, "adopted", "Odradek"
	if c.Undo {
		makePlan, result, next = adopt.ToKafka, "given back", "Kafka"
	}
	isRunning := c.DryRun && slices.ContainsFunc(logdir.AllDirs(b), host.IsLocked)
	plan, err := runOnFiles(func(t *env.Task) (*adopt.Plan, error) { return makePlan(t, b, isRunning) })
	if err != nil {
		return err
	}
	if !c.Undo {
		plan.Findings = append(plan.Findings, checkSettings(b)...)
	}
	report(plan.Summary())
	for _, f := range plan.Findings {
		report(f.String())
	}
	switch err := plan.Check(); {
	case err != nil:
		return err
	case isRunning:
		report(fmt.Sprintf("The node is running. It can be %s after a clean stop. Nothing was changed.", result))
		return nil
	case c.DryRun:
		report(fmt.Sprintf("The node can be %s. Nothing was changed.", result))
		return nil
	}
	if _, err := runOnFiles(func(t *env.Task) (any, error) { return nil, plan.Apply(t) }); err != nil {
		return fmt.Errorf("%w. Nothing is lost: remove the cause, and repeat the command", err)
	}
	report(fmt.Sprintf("The node is %s. Do the same on all nodes, and start %s on all:\n"+
		"Kafka and Odradek cannot be in one cluster.", result, next))
	return nil
}

// checkSettings returns a finding if a node would not start with its configuration.
func checkSettings(b *config.Broker) []adopt.Finding {
	_, securityErr := security.New(b, logLine)
	_, brokerErr := broker.New(b, newRand())
	err := errors.Join(securityErr, brokerErr)
	if err == nil {
		return nil
	}
	return []adopt.Finding{{
		Severity: adopt.Refused, Problem: "Odradek would not start", Subjects: []string{err.Error()},
		Remedy: "Change the configuration, or run the command with the environment of the node, such as KAFKA_OPTS.",
	}}
}

var errInterruptedAdoption = errors.New(`"odradek adopt" was interrupted on this node: ` +
	"repeat it to use Odradek, or with --undo to use Kafka")

func refuseInterruptedAdoption(b *config.Broker) error {
	if _, err := os.Stat(filepath.Join(b.MetadataDir(), adopt.MarkerFile)); err == nil {
		return errInterruptedAdoption
	}
	return nil // the node reports a directory that it cannot read
}

// refuseKafkaFiles returns an error if a node has files of Kafka, which a recovery would take for damaged ones.
func refuseKafkaFiles(b *config.Broker) error {
	state, err := runOnFiles(func(t *env.Task) (adopt.State, error) { return adopt.ReadState(t, b) })
	if err == nil && state == adopt.OfKafka {
		return errors.New(`the node has the files of Kafka: run "odradek adopt" first (docs/operate/adopt.md)`)
	}
	return refuseInterruptedAdoption(b)
}

// adoptVariable makes the container run "odradek adopt".
const adoptVariable = "ODRADEK_ADOPT"

// adoptInContainer carries out a value of adoptVariable, and reports whether the node is to be started then.
func adoptInContainer(b *config.Broker, value string) (mayServe bool, err error) {
	commands := map[string]adoptCmd{
		"true": {}, "dry-run": {DryRun: true}, "undo": {Undo: true}, "undo-dry-run": {Undo: true, DryRun: true},
	}
	c, isKnown := commands[value]
	switch {
	case value == "" || value == "false":
		return true, nil
	case !isKnown:
		return false, fmt.Errorf("%s is %q: use true, false, dry-run, undo or undo-dry-run", adoptVariable, value)
	}
	logAsOneLine := func(text string) { nodeLog.Announce(strings.NewReplacer("\n  ", ". ", "\n", " ").Replace(text)) }
	if err := c.run(b, logAsOneLine); err != nil {
		return false, fmt.Errorf("%s=%s: %w", adoptVariable, value, err)
	}
	return value == "true", nil
}
