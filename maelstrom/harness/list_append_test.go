package harness

import (
	"strings"
	"testing"
	"time"

	"odradek/maelstrom"
)

func TestListsHaveTheCommittedAppendsUnderPartitions(t *testing.T) {
	o := shortOptions(t, 3, 7)
	o.PartitionInterval = 2500 * time.Millisecond
	out, err := RunListAppend(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Log(out)
	if !out.Valid() || out.Result.Stats.Acked <= 2*listCount || out.LostMessages == 0 {
		t.Fatal("invalid, or nothing has happened")
	}
}

func TestWrongTransactionsAreFound(t *testing.T) {
	for _, x := range []struct {
		name, anomaly string
		executed      int   // of four operations
		reply         error // if they are committed
	}{
		{"an aborted transaction is visible", "failed-read", 4, &maelstrom.Error{Code: maelstrom.Abort}},
		{"half of a commit is lost", "unseen", 2, nil},
		{"half of an unknown outcome is lost", "unseen", 2, &maelstrom.Error{Code: maelstrom.Timeout}},
	} {
		t.Run(x.name, func(t *testing.T) {
			o := shortOptions(t, 1, 1)
			o.Duration = time.Second
			o.Intercept = func(call callFunc) callFunc {
				return func(kind string, fields map[string]any, reply any) error {
					ops, _ := fields["txn"].([]listOp)
					if len(ops) < 4 {
						return call(kind, fields, reply)
					}
					if err := call(kind, map[string]any{"txn": ops[:x.executed]}, reply); err != nil {
						return err
					}
					return x.reply
				}
			}
			if out, err := RunListAppend(o); err != nil || out.Valid() || !strings.Contains(out.String(), x.anomaly) {
				t.Errorf("%v, %v", out, err)
			}
		})
	}
}
