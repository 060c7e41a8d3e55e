package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime/pprof"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/streams"
)

// runApplication is Bench.java in Go. It writes a CPU profile to the file PROFILE and a heap profile
// to the file HEAP, if these variables are set.
func runApplication(args []string) error {
	if len(args) != 5 {
		return fmt.Errorf("unexpected arguments %q", args)
	}
	results, err := strconv.ParseInt(args[4], 10, 64)
	if err != nil {
		return err
	}
	if f, err := os.Create(os.Getenv("PROFILE")); err == nil && pprof.StartCPUProfile(f) == nil {
		defer pprof.StopCPUProfile()
	}
	var seen atomic.Int64
	app := newApplication(args[0], args[1], func(string) bool { return seen.Add(1) > 0 })
	ctx, stop := context.WithCancel(context.Background())
	go func() {
		defer stop()
		for seen.Load() < results || !isRunning(app.Tasks()) {
			time.Sleep(20 * time.Millisecond)
		}
		if f, err := os.Create(os.Getenv("HEAP")); err == nil {
			_ = pprof.WriteHeapProfile(f) // a missing profile is noticed
		}
	}()
	err = app.Run(ctx, streams.Options{Brokers: args[2], Dir: args[3], ExactlyOnce: true, Timeout: time.Minute,
		Client: []kgo.Opt{kgo.ProducerBatchCompression(kgo.NoCompression())}})
	status, statusErr := os.ReadFile("/proc/self/status")
	fmt.Printf("%s", status)
	return errors.Join(err, statusErr)
}

func isRunning(tasks []streams.TaskStatus) bool {
	return len(tasks) > 0 &&
		!slices.ContainsFunc(tasks, func(t streams.TaskStatus) bool { return t.Phase != streams.Running })
}

func newApplication(name, kind string, count func(string) bool) *streams.App {
	app, topic := streams.New(name), streams.NewTopic[string, string]
	switch left := app.Stream(topic("left")); kind {
	case "backlog3", "backlog30":
		left.KeyBy("products", func(p string) string { return p }).Filter(count).
			Window(streams.Tumbling(time.Hour).Grace(30*time.Minute)).
			Fold(streams.NewStore[string, int]("counts"), streams.Count).
			Final(func(product string, _ streams.Span, n int) (string, int) {
				return product, n
			}).To(streams.NewTopic[string, int]("out"))
	case "wordcount", "keys":
		left.FlatMap(strings.Fields).KeyBy("words", func(w string) string { return w }).Filter(count).
			Fold(streams.NewStore[string, int]("counts"), streams.Count).
			Changes().To(streams.NewTopic[string, int]("out"))
	case "join":
		left.JoinWithin("join", app.Stream(topic("right")), time.Minute, func(l, r string) string {
			return l + r
		}).Filter(count).To(topic("out"))
	default:
		left.Filter(count).ToTable(streams.NewStore[string, string]("table"))
	}
	return app
}
