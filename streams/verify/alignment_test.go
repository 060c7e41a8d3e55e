package verify

import (
	"fmt"
	"log/slog"
	"testing"
	"time"

	"odradek/streams"
	"odradek/streams/internal/core"
	"odradek/streams/internal/memory"
)

// The first partition has a hundredth of the records, so it would reach the end of the backlog at once.
// The last one is read ten times more slowly than the others.
func TestBufferedRecordsDoNotGrowWithTheBacklog(t *testing.T) {
	const records, cacheBytes, fetchSize = 60_000, 32 << 10, 100
	cluster, app := memory.NewCluster(), streams.New("app")
	for i := range records {
		p := core.Partition{Topic: "left", Index: int32(min(i%100, 1+i%2))}
		cluster.Append(p, core.Record{Value: fmt.Append(nil, "p", i%7), Time: int64(i)})
	}
	cluster.FetchSize = func(p core.Partition, unread int) int {
		if p.Topic == "left" && p.Index == 2 {
			return min(unread, fetchSize/10)
		}
		return min(unread, fetchSize)
	}
	app.Stream(textTopic("left")).KeyBy("products", itself).Fold(wordCounts, streams.Count)
	workers := startWorkers(t, app, cluster, cacheBytes)
	for processed, rounds := int64(0), 0; processed < 2*records; rounds++ {
		processed = 0
		buffered := 0
		for _, w := range workers {
			must(t, w.Step())
			for _, task := range w.Status().Tasks {
				processed += task.Processed
				if task.Topic != "left" {
					buffered += task.Buffered
				}
			}
		}
		if buffered > 16*cacheBytes || rounds > records {
			t.Fatalf("%d bytes are buffered after %d rounds and %d records", buffered, rounds, processed)
		}
	}
}

func startWorkers(t *testing.T, app *streams.App, cluster *memory.Cluster, cacheBytes int) (workers []*core.Worker) {
	plan, err := core.NewPlan(core.TopologyOf(app), func(string) int32 { return partitions })
	must(t, err)
	for _, assignment := range core.Assign(plan, make([]core.Member, partitions), 0) {
		w, err := core.NewWorker(core.Config{
			Plan: plan, Client: cluster.NewClient(), Disk: memory.Disk{}, Host: memory.Host(func() time.Time {
				return midnight
			}),
			Context: t.Context(), Log: slog.New(slog.DiscardHandler), ExactlyOnce: true, CacheBytes: cacheBytes,
		})
		must(t, err)
		must(t, w.Assign(assignment))
		workers = append(workers, w)
	}
	return workers
}
