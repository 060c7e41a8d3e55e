package kafkatest

import (
	"bytes"
	"context"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/kafkatest/inprocess"
)

// Match reports whether an output is the result of an input. Each output should match only one input, so give the
// inputs an id that their outputs keep.
type Match func(input, output *kgo.Record) bool

// SameValue is the Match for an application that keeps the values of records.
func SameValue(input, output *kgo.Record) bool { return bytes.Equal(input.Value, output.Value) }

// ExactlyOnce checks that an application has written one record to the topic output for each record of the topic
// input. Both are read with read_committed. It fails t, and names the fault that came just before, if
//
//   - an input has no output, or more than one,
//   - an output has no input, or only one of a transaction that was not committed, or
//   - the outputs of two inputs with the same key are in one partition, in the wrong order.
//
// Call it after the last input is written. It waits for the end of Chaos, of Inject and of open transactions in the
// input, and then until the application makes no more progress: for a second if all is processed and committed, and
// for at most two minutes. Other faults remain in effect.
func (c *Cluster) ExactlyOnce(t testing.TB, input, output string, match Match) {
	t.Helper()
	c.runCheck(t, inprocess.Check{Input: input, Output: output, Match: match})
}

// AtLeastOnce is like ExactlyOnce, but an input may have several outputs. The first of them has to be in order.
func (c *Cluster) AtLeastOnce(t testing.TB, input, output string, match Match) {
	t.Helper()
	c.runCheck(t, inprocess.Check{Input: input, Output: output, Match: match, AllowsRepeats: true})
}

func (c *Cluster) runCheck(t testing.TB, check inprocess.Check) {
	t.Helper()
	if check.Match == nil {
		t.Fatal("kafkatest: give a Match, such as kafkatest.SameValue")
	}
	result, err := c.nodes.Check(context.Background(), check)
	switch {
	case err != nil:
		t.Fatalf("kafkatest: cannot compare %s and %s: %v", check.Input, check.Output, err)
	case result.IsValid:
		t.Log(result.Text)
	default:
		t.Error(result.Text)
	}
}
