package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/admin"
	"odradek/admin/planner"
	"odradek/admin/scale"
	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/console"
)

// moveFlags are the flags of the commands that move replicas. docs/operate/scaling.md is their guide.
type moveFlags struct {
	cluster.Flags
	Throttle    console.Bytes `help:"Bytes per second that a broker sends, and receives, for moves; 0 for no limit." default:"50MiB" placeholder:"SIZE"`
	MaxMoves    int           `help:"Partitions that are copied at a time." default:"10"`
	IgnoreRacks bool          `help:"Accept a plan that leaves a partition in fewer racks, or brokers without a rack."`
	Verbose     bool          `short:"v" help:"List each move of the plan."`
	Cancel      bool          `xor:"action" help:"Cancel the moves in progress, and remove their throttle. Finished moves stay."`
}

// Validate checks the flags. kong calls it.
func (f *moveFlags) Validate() error {
	if f.MaxMoves < 1 {
		return errors.New("--max-moves must be at least 1")
	}
	return nil
}

// The operations that the commands need on the cluster and on all topics, as kafka-acls names them.
const (
	operationsToCheck = "--operation Describe --operation DescribeConfigs"
	operationsToMove  = operationsToCheck + " --operation Alter --operation AlterConfigs"
)

// withScaleClient connects and calls do, whose context ends with a signal. It adds a remedy to general errors.
func withScaleClient(f cluster.Flags, operations string, do func(context.Context, *scale.Client) error) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	// A later signal ends the process at once. Programs such as timeout send the first one twice.
	context.AfterFunc(ctx, func() { time.AfterFunc(time.Second, stop) })
	kafka, err := f.Dial(ctx)
	if err != nil {
		return err
	}
	defer kafka.Close()
	err = do(ctx, scale.NewClient(kafka, f.RequestTimeout, func(text string) { fmt.Println(text) }))
	switch {
	case errors.Is(err, kerr.ClusterAuthorizationFailed) || errors.Is(err, kerr.TopicAuthorizationFailed):
		return fmt.Errorf("%w\nThis grants the permissions: kafka-acls.sh --bootstrap-server HOST:PORT --add "+
			"--allow-principal User:NAME --cluster --topic '*' %s", err, operations)
	case errors.Is(err, context.Canceled):
		return fmt.Errorf("%w\nThe command was interrupted. Run it again to continue", err)
	case errors.Is(err, context.DeadlineExceeded) || errors.Is(err, kerr.RequestTimedOut):
		return fmt.Errorf(`%w. "odradek cluster describe" shows whether there is an active controller. `+
			"A large cluster may need a longer --request-timeout", err)
	case admin.IsUnsupported(err):
		return fmt.Errorf("the cluster lacks an API that this command needs: %w", err)
	}
	return err
}

// plan returns the plan for a goal, and the layout for which it was made.
func (f *moveFlags) plan(ctx context.Context, cl *scale.Client, goal scale.Goal) (*scale.Plan, *scale.Layout, error) {
	layout, err := cl.Load(ctx)
	if err != nil {
		return nil, nil, err
	}
	goal.IgnoreRacks = f.IgnoreRacks
	plan, err := layout.Plan(goal)
	return plan, layout, err
}

// moveProgressInterval is the time between two lines about the progress of moves.
const moveProgressInterval = 5 * time.Second

func (f *moveFlags) options() scale.Options {
	return scale.Options{
		Rate: int64(f.Throttle), MaxMoves: f.MaxMoves, Interval: moveProgressInterval,
		OnProgress: func(p scale.Progress) { fmt.Fprintln(os.Stderr, formatProgress(p)) },
	}
}

// execute carries out a plan. Even an empty one removes the throttle of an earlier command.
func (f *moveFlags) execute(ctx context.Context, cl *scale.Client, plan *scale.Plan) error {
	err := cl.Execute(ctx, plan, f.options())
	if err == nil && !plan.IsEmpty() {
		fmt.Println("All moves have finished.")
	}
	return err
}

// cancelMoves cancels the selected reassignments.
func cancelMoves(ctx context.Context, cl *scale.Client, selects func(admin.Partition, admin.Reassignment) bool) error {
	n, err := cl.Cancel(ctx, selects)
	if err == nil {
		fmt.Printf("Cancelled the moves of %d partitions.\n", n)
	}
	return err
}

func formatProgress(p scale.Progress) string {
	text := fmt.Sprintf("Moved %d of %d partitions, %v of %v", p.Moved, p.Partitions,
		console.Bytes(max(p.Bytes-p.BytesLeft, 0)), console.Bytes(p.Bytes))
	switch {
	case p.Err != nil:
		return fmt.Sprintf("%s; retrying after an error: %v", text, p.Err)
	case len(p.Stopped) > 0:
		return fmt.Sprintf("%s; waiting for the stopped brokers %v. Start them, or press Ctrl-C and run "+
			`"odradek cluster balance --cancel"`, text, p.Stopped)
	case p.IsStalled:
		return text + "; no progress. If producers write faster than the throttle allows, press Ctrl-C and run the " +
			"command with a higher --throttle"
	case p.TimeLeft > 0:
		return fmt.Sprintf("%s; about %v left", text, max(p.TimeLeft.Round(time.Second), time.Second))
	}
	return text
}

var brokerStates = map[planner.State]string{
	planner.InService: "in service",
	planner.Cordoned:  "cordoned",
	planner.Stopped:   "stopped",
	planner.Draining:  "draining",
}

// printPlan prints what each broker has before and after a plan, and how much is moved.
func (f *moveFlags) printPlan(w io.Writer, plan *scale.Plan) error {
	if len(plan.Running) > 0 {
		fmt.Fprintf(w, "%d partitions are moving already, such as %s. The plan begins when they have finished.\n\n",
			len(plan.Running), plan.Running[0])
	}
	var rows [][]string
	for _, b := range plan.Brokers() {
		rows = append(rows, console.Row(b.ID, brokerStates[b.State], cmp.Or(b.Rack, "-"),
			formatChange(b.Before.Replicas, b.After.Replicas), formatChange(b.Before.Leaders, b.After.Leaders),
			formatChange(console.Bytes(b.Before.Bytes), console.Bytes(b.After.Bytes))))
	}
	if err := console.PrintTable(w, []string{"BROKER", "STATE", "RACK", "REPLICAS", "LEADS", "SIZE"},
		rows); err != nil {
		return err
	}
	fmt.Fprintln(w)
	if f.Verbose {
		for _, m := range plan.Moves {
			fmt.Fprintf(w, "%s: %v -> %v, %v to copy\n", m, m.Replicas, m.To, console.Bytes(m.CopiedBytes()))
		}
	}
	_, err := fmt.Fprintln(w, f.summary(plan))
	return err
}

func formatChange[T comparable](before, after T) string {
	if before == after {
		return fmt.Sprint(before)
	}
	return fmt.Sprintf("%v -> %v", before, after)
}

// summary returns the size of a plan, and the time that the throttle needs for the broker that gets the most.
func (f *moveFlags) summary(plan *scale.Plan) string {
	var replicas int
	var bytes, busiest int64
	received := map[int32]int64{}
	for _, m := range plan.Moves {
		for _, id := range m.Added() {
			replicas++
			bytes += m.Bytes
			received[id] += m.Bytes
			busiest = max(busiest, received[id])
		}
	}
	text := "Nothing else to move."
	switch {
	case len(plan.Moves) > 0:
		text = fmt.Sprintf("The plan changes %d partitions, and copies %d replicas with %v.",
			len(plan.Moves), replicas, console.Bytes(bytes))
	case len(plan.Running) == 0:
		text = "Nothing to move."
	}
	if f.Throttle > 0 && busiest/int64(f.Throttle) > 0 {
		text += fmt.Sprintf(" At %v/s that takes at least %v.", f.Throttle,
			time.Duration(min(busiest/int64(f.Throttle), 1<<32))*time.Second)
	}
	if plan.Elections > 0 {
		text += fmt.Sprintf(" %d partitions get their preferred leader back.", plan.Elections)
	}
	return text
}
