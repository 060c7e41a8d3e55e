package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"syscall"
	"time"

	"odradek/internal/fusedisk"
	"odradek/internal/ports"
	"odradek/torture/local"
)

// timeout limits a step of a script, and the check of a state. Only a failure takes so long.
var timeout = time.Minute

// script is a short use of a cluster. Properties may contain {node}, {store} and {controller}.
type script struct {
	name                 string
	voters, otherBrokers int // there is at least one voter; all voters are brokers, too
	properties           []string
	run                  func(*recorder)
}

// claim is something that must hold after a power cut.
type claim func(context.Context, *cluster) error

// promises are all claims at one moment, by subject. They are not changed once they are in a log.
type promises struct {
	beforeStart, afterStart map[string]claim // the former may also run commands, as an operator would
	allowedAlarms           *regexp.Regexp
	endsOne                 bool // a claim of the previous promises was removed
}

// begin is the note after which power cuts are checked.
type begin struct{}

// recording is what the processes of a script did to the disk. Its notes are begin and *promises.
type recording struct {
	script  *script
	initial *fusedisk.State
	log     []fusedisk.Op
	places  map[int][]int // the numbers of the places that have issued an operation, by its index in log
	reached map[int]bool  // numbers of places
}

// recorder runs the steps of a script. After an error it skips all further ones.
type recorder struct {
	*cluster
	ctx      context.Context
	disk     *fusedisk.Disk
	promised *promises
	awaited  int // index in the log after which await searches
	err      error
}

// record runs a function on a disk that has an initial state.
func (t *tool) record(
	ctx context.Context,
	s *script,
	initial *fusedisk.State,
	run func(*recorder),
) (*recording, error) {
	scratch, err := os.MkdirTemp(t.scratch, s.name)
	if err != nil {
		return nil, err
	}
	dir := filepath.Join(scratch, "mount")
	addrs, err := ports.ReserveAddrs(2 * maxNodes) // states name them, so no other cluster may use them
	if err := errors.Join(err, os.Mkdir(dir, 0o755)); err != nil {
		return nil, err
	}
	disk, err := fusedisk.Mount(dir, fusedisk.Options{State: initial, Record: true})
	if err != nil {
		return nil, err
	}
	c, err := newCluster(s, t.binary, dir, scratch, addrs)
	if err != nil {
		return nil, errors.Join(err, disk.Unmount())
	}
	for _, n := range c.nodes {
		n.Env = []string{marksVariable + "=" + c.path(marksFile)}
	}
	r := &recorder{cluster: c, ctx: ctx, disk: disk}
	r.promised = &promises{beforeStart: map[string]claim{}, afterStart: map[string]claim{}}
	disk.Note(r.promised)
	run(r)
	if err := errors.Join(r.err, c.close(), disk.Unmount()); err != nil {
		return nil, fmt.Errorf("script %s: %w\n%s\n%s", s.name, err, lastOps(disk.Log()), c.nodes[0].LogTail())
	}
	result := &recording{script: s, initial: initial}
	result.readMarks(disk.Log())
	return result, nil
}

// do runs a step.
func (r *recorder) do(name string, step func(context.Context) error) {
	if r.err != nil {
		return
	}
	ctx, cancel := context.WithTimeout(r.ctx, timeout)
	defer cancel()
	if err := step(ctx); err != nil {
		r.err = fmt.Errorf("%s: %w", name, err)
	}
}

// retry runs a step until it succeeds.
func (r *recorder) retry(name string, step func(context.Context) error) {
	r.do(name, func(ctx context.Context) error { return eventually(ctx, func() error { return step(ctx) }) })
}

// begin ends the preparation, whose states another script checks.
func (r *recorder) begin() {
	r.disk.Note(begin{})
	r.skipLog()
}

func (r *recorder) change(edit func(*promises)) {
	p := *r.promised
	p.beforeStart, p.afterStart = maps.Clone(p.beforeStart), maps.Clone(p.afterStart)
	edit(&p)
	r.promised = &p
	if r.err == nil {
		r.disk.Note(&p)
	}
}

// expect replaces the claim about a subject, which the running nodes must fulfil. nil removes it.
func (r *recorder) expect(subject string, c claim) {
	r.change(func(p *promises) { p.afterStart[subject], p.endsOne = c, c == nil })
}

// expectBeforeStart is expect for the time before the nodes start. Subjects are checked in the order of their names.
func (r *recorder) expectBeforeStart(subject string, c claim) {
	r.change(func(p *promises) { p.beforeStart[subject], p.endsOne = c, c == nil })
}

// allowAlarms lets nodes report the damage that the script has caused.
func (r *recorder) allowAlarms(pattern string) {
	r.change(func(p *promises) { p.allowedAlarms = regexp.MustCompile(pattern) })
}

// start starts the nodes that are not running.
func (r *recorder) start() {
	r.do("start", func(ctx context.Context) error {
		return start(ctx, slices.DeleteFunc(slices.Clone(r.nodes), (*local.Node).IsRunning)...)
	})
}

func (r *recorder) stop(id int) {
	r.do("stop", func(context.Context) error { return r.nodes[id-1].Stop() })
}

// kill ends a process. What it has written stays in the page cache.
func (r *recorder) kill(id int) {
	r.do("kill", func(context.Context) error { return r.nodes[id-1].Kill() })
}

// hangAt blocks the operations that a fault selects, which cause has to cause, until meanwhile has returned.
func (r *recorder) hangAt(fault fusedisk.Fault, cause, meanwhile func()) {
	fault.Hang = true
	active := r.disk.Inject(fault)
	defer active.Remove()
	cause()
	r.do("wait for "+fault.Path, func(ctx context.Context) error {
		select {
		case <-active.Hit():
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	})
	meanwhile()
}

// killAt kills node 1 just before the first operation that a fault selects.
func (r *recorder) killAt(fault fusedisk.Fault, cause func()) {
	r.hangAt(fault, cause, func() { r.kill(1) })
}

// failOnce makes the next write to a file fail for lack of space, although the disk reports enough.
func (r *recorder) failOnce(path string) {
	r.disk.Inject(fusedisk.Fault{Kinds: fusedisk.Write, Path: path, Count: 1, Err: syscall.EDQUOT})
}

// odradek runs a command on a node.
func (r *recorder) odradek(id int, line string) {
	r.do("command", func(ctx context.Context) error { return r.run(ctx, id, line) })
}

// skipLog makes await ignore all operations so far.
func (r *recorder) skipLog() { r.awaited = len(r.disk.Log()) }

// await waits for operations, one after the other. The patterns match their texts, such as "sync disk/node1/a/x".
func (r *recorder) await(patterns ...string) {
	for _, text := range patterns {
		pattern := regexp.MustCompile(text)
		r.retry("wait for "+text, func(context.Context) error {
			for _, op := range r.disk.Log()[r.awaited:] {
				r.awaited++
				if op.Kind != fusedisk.Note && pattern.MatchString(op.String()) {
					return nil
				}
			}
			return errors.New("there is no such operation")
		})
	}
}

// awaitIdle gives work in the background time to end. No claim may rely on it.
func (r *recorder) awaitIdle() {
	for length, rounds := -1, 0; r.err == nil && length != len(r.disk.Log()) && rounds < 10; rounds++ {
		length = len(r.disk.Log())
		time.Sleep(300 * time.Millisecond)
	}
}

// edit changes files as an operator or an accident does, and makes that durable.
func (r *recorder) edit(name string, change func(path string) error) {
	r.do("change "+name, func(context.Context) error {
		if err := change(r.path(name)); err != nil {
			return err
		}
		for ; name != "."; name = filepath.Dir(name) {
			err := errors.Join(syncIfExists(r.path(name)), syncIfExists(r.path(filepath.Dir(name))))
			if err != nil {
				return err
			}
		}
		return nil
	})
}

func syncIfExists(path string) error {
	f, err := os.Open(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

// lastOps returns the end of a log as text.
func lastOps(log []fusedisk.Op) (text string) {
	log = slices.DeleteFunc(slices.Clone(log), func(op fusedisk.Op) bool {
		return op.Kind == fusedisk.Note || op.Path == marksFile
	})
	for _, op := range log[max(0, len(log)-25):] {
		text += op.String() + "\n"
	}
	return text
}
