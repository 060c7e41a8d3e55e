package compaction

import (
	"testing"
	"time"

	"odradek/faults"
	"odradek/node/env"
	"odradek/node/record"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/world"
)

// Seed 65103055 with --transactions --limits. A node that has not compared its clock yet stores its own time.
func TestAMarkerFromAClockThatIsAheadMayBeRemoved(t *testing.T) {
	const lead = 192 * time.Hour
	for wantErrors, plan := range []faults.Plan{{{Kind: faults.Clock, Delay: lead}}, {}} {
		w := world.NewWorld(1)
		t.Cleanup(w.Close)
		for range 3 {
			w.AddNode(func(world.Boot) []env.Machine { return nil }, world.DataDir)
		}
		c := &keyReader{
			Env:   client.NewEnv(w, workload.Params{}, workload.Conditions{}, plan),
			table: &keyTable{written: map[int64]*keyRecord{}},
		}
		marker, err := record.NewMarkerBatch(7, 0, record.Commit, 0, w.WallClock()+lead.Milliseconds())
		if err != nil {
			t.Fatal(err)
		}
		c.compareWithWritten(marker.Batch, []record.Record{{}})
		c.checkRemoved(0, c.table.written[0])
		if len(c.Errors) != wantErrors {
			t.Errorf("with the faults %v: %q", plan, c.Errors)
		}
	}
}
