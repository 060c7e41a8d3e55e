package streams

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/streams/internal/core"
	"odradek/streams/internal/disk"
	"odradek/streams/internal/kafka"
)

// restartDelay is the pause before an instance joins again after a failure.
const restartDelay = time.Second

// Run runs one instance of the application. It returns nil when ctx has ended and all that was
// processed is committed. Otherwise it returns the reason for the stop, such as a *RecordError.
//
// Run fails if no broker responds at its start. Later failures of brokers and of the network are
// logged, and the instance continues from its last commit.
func (a *App) Run(ctx context.Context, o Options) error {
	o, name := o.withDefaults(), a.topology().Name
	if err := errors.Join(a.topology().Check(), o.check()); err != nil {
		return err
	}
	o.Logger = o.Logger.With("app", name)
	d, err := disk.Open(filepath.Join(o.Dir, name), o.CacheBytes, o.Logger)
	if err != nil {
		return err
	}
	if a.current.attach(d) {
		err = (&instance{Options: o, app: a, disk: d}).serve(ctx)
		a.current.detach()
	} else {
		err = errRunning
	}
	return errors.Join(err, d.Close())
}

var errRunning = errors.New("this App is running already: build one for each instance")

// Main is a main function. It parses the flags of Options.AddFlags, and runs the application until
// SIGINT or SIGTERM. With -mermaid it prints the topology instead, and -accept-change calls AcceptChange.
// On an error it exits with 1.
func (a *App) Main(o Options) {
	o.AddFlags(flag.CommandLine)
	mermaid := flag.Bool("mermaid", false, "print the topology as a Mermaid diagram")
	flag.Func("accept-change", "comma-separated `names` of stores that may start empty or have changed",
		func(names string) error {
			a.AcceptChange(strings.Split(names, ",")...)
			return nil
		})
	flag.Parse()
	if *mermaid {
		fmt.Print(a.Mermaid())
		return
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // a second signal ends the process at once
	if err := a.Run(ctx, o); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// instance is one call of Run. It consists of sessions, each with a new client and a new worker.
type instance struct {
	Options
	app          *App
	disk         *disk.Disk
	hasConnected bool
}

func (i *instance) serve(ctx context.Context) error {
	stopMetrics, err := i.app.serveMetrics(i.Metrics)
	if err != nil {
		return err
	}
	for _, s := range i.app.topology().Sources {
		if i.app.topology().IsFeedback(s) {
			i.Logger.Info("a store is shared across a repartitioning, so its records are not ordered", "topic", s.Topic)
		}
	}
	err = i.run(ctx)
	return errors.Join(err, stopMetrics())
}

func (i *instance) run(ctx context.Context) error {
	for ctx.Err() == nil {
		err := i.session(ctx)
		i.app.current.status.Store(nil)
		if _, ok := errors.AsType[kafka.TransientError](err); !ok || ctx.Err() != nil {
			return err
		}
		i.Logger.Warn("joining again, to continue from the last commit", "error", err)
		select {
		case <-ctx.Done():
		case <-time.After(restartDelay):
		}
	}
	return nil
}

func (i *instance) session(ctx context.Context) error {
	work, cancel := withDelayedEnd(ctx, i.Timeout)
	defer cancel()
	seeds := kgo.SeedBrokers(strings.Fields(strings.ReplaceAll(i.Brokers, ",", " "))...)
	client, err := kafka.Connect(work, kafka.Config{
		Topology:    i.app.topology(),
		InstanceID:  i.disk.ID,
		Address:     i.Address,
		Options:     append([]kgo.Opt{seeds}, i.Client...),
		ExactlyOnce: i.ExactlyOnce,
		Standbys:    i.Standbys,
		Replicas:    i.Replicas,
		Timeout:     i.Timeout,
		Log:         i.Logger,
	})
	if err != nil {
		return err
	}
	defer client.Close()
	keepWorking := context.AfterFunc(ctx, cancel) // there is nothing to commit yet
	w, err := i.startWorker(work, client)
	if !keepWorking() {
		return nil
	} else if err != nil {
		return err
	}
	return i.work(ctx, client, w)
}

func (i *instance) startWorker(ctx context.Context, client *kafka.Client) (*core.Worker, error) {
	if !i.hasConnected {
		if err := client.Ping(); err != nil {
			return nil, fmt.Errorf("cannot connect to a broker at %s: %w", i.Brokers, err)
		}
		i.hasConnected = true
	}
	plan, err := client.Prepare()
	if err != nil {
		return nil, err
	}
	w, err := core.NewWorker(core.Config{
		Plan: plan, Client: client, Disk: i.disk, Host: realHost{}, Context: ctx, Log: i.Logger,
		ExactlyOnce: i.ExactlyOnce, CommitInterval: i.CommitInterval, CacheBytes: i.CacheBytes,
		IdleTimeout: plan.IdleTimeout,
	})
	if err != nil {
		return nil, err
	}
	i.publish(w)
	return w, client.Join(i.app.current.status.Load)
}

func (i *instance) publish(w *core.Worker) { i.app.current.status.Store(w.Status()) }

func (i *instance) work(ctx context.Context, client *kafka.Client, w *core.Worker) error {
	assign := func(a core.Assignment) error {
		i.Logger.Info("tasks assigned", "active", len(a.Active), "standby", len(a.Standby), "warming_up", len(a.WarmUp))
		defer i.publish(w) // the next JoinGroup must claim these tasks
		return w.Assign(a)
	}
	for ctx.Err() == nil {
		if err := client.ApplyAssignment(assign); err != nil {
			return err
		}
		if err := w.Step(); err != nil {
			return err
		}
		i.publish(w)
	}
	return w.Commit()
}

// withDelayedEnd returns a context that ends some time after its parent, for the last commit.
func withDelayedEnd(parent context.Context, delay time.Duration) (context.Context, func()) {
	ctx, cancel := context.WithCancelCause(context.WithoutCancel(parent))
	stop := context.AfterFunc(parent, func() {
		time.AfterFunc(delay, func() { cancel(fmt.Errorf("the last commit did not finish within %v", delay)) })
	})
	return ctx, func() {
		stop()
		cancel(nil)
	}
}

// realHost is the core.Host of production.
type realHost struct{}

func (realHost) Now() time.Time { return time.Now() }

func (realHost) Parallel(n int, do func(int)) {
	var others sync.WaitGroup
	for i := 1; i < n; i++ {
		others.Go(func() { do(i) })
	}
	if n > 0 {
		do(0)
	}
	others.Wait()
}
