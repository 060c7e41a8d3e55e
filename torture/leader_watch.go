package torture

import (
	"context"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/checker"
	"odradek/checker/report"
)

// leaderWatch notes the changes of leaders and ISRs for the report page.
type leaderWatch struct {
	*clients
	topics  []string
	last    map[checker.TP]report.PartitionState
	changes []report.PartitionState
}

const watchInterval = 500 * time.Millisecond

func (w *leaderWatch) run(cl *kgo.Client) {
	for isRunning := true; isRunning; isRunning = sleep(w.running, watchInterval) {
		w.poll(w.running, cl)
	}
}

func (w *leaderWatch) poll(ctx context.Context, cl *kgo.Client) {
	metadata, err := w.describe(ctx, cl, w.topics...)
	if err != nil {
		return
	}
	for _, t := range metadata.Topics {
		for _, p := range t.Partitions {
			tp := checker.TP{Topic: *t.Topic, Partition: p.Partition}
			w.add(report.PartitionState{
				At: w.history.now(), TP: tp, Leader: p.Leader, Epoch: p.LeaderEpoch, ISR: p.ISR,
			})
		}
	}
}

// add keeps a state unless it is the last one, or comes from a broker with old metadata.
func (w *leaderWatch) add(s report.PartitionState) {
	old, isKnown := w.last[s.TP]
	isSame := s.Leader == old.Leader && s.Epoch == old.Epoch && slices.Equal(s.ISR, old.ISR)
	if !isKnown || (!isSame && s.Epoch >= old.Epoch) {
		w.last[s.TP] = s
		w.changes = append(w.changes, s)
	}
}
