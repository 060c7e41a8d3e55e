package replicas

import (
	"slices"
	"testing"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage"
)

// scriptedLog is an empty log whose disk operations end when the test says so.
type scriptedLog struct {
	*storage.Log
	out   *env.Outbox
	tasks env.Tasks
}

func (*scriptedLog) LogAdvanced(env.Time, *env.Outbox)      {}
func (*scriptedLog) LogFailed(env.Time, error, *env.Outbox) {}

func newScriptedLog(t *testing.T) *scriptedLog {
	l := &scriptedLog{out: env.NewOutbox(1)}
	o := storage.Options{Dir: "d/t-0", Config: new(storage.DefaultConfig()), Owner: l, Tasks: &l.tasks}
	var err error
	l.tasks.Start(env.Time{}, l.out, func(task *env.Task) error {
		l.Log, _, err = storage.Open(task, o)
		return err
	}, nil)
	l.completeAll(env.ErrNotExist)
	if l.Log == nil {
		t.Fatal(err)
	}
	return l
}

func (l *scriptedLog) completeAll(result error) {
	for effects := l.out.Take(); len(effects) > 0; effects = l.out.Take() {
		for _, e := range slices.Clone(effects) {
			if d, ok := e.(*env.Disk); ok {
				d.OnDone.Completed(env.Time{}, &env.DiskDone{Err: result}, l.out)
			}
		}
	}
}

func TestAFetchedFrameIsReusedOnlyWhenItsBatchesAreFlushed(t *testing.T) {
	for name, c := range map[string]struct {
		then     func(*scriptedLog)
		isReused bool
	}{
		"being written": {func(*scriptedLog) {}, false},
		"written":       {func(l *scriptedLog) { l.completeAll(nil) }, false},
		"synced": {func(l *scriptedLog) {
			l.Drained(env.Time{}, l.out)
			l.completeAll(nil)
		}, true},
		"truncated while it is written": {func(l *scriptedLog) {
			l.Truncate(env.Time{}, 0, l.out, func(env.Time, error, *env.Outbox) {})
		}, false},
	} {
		l, batch := newScriptedLog(t), batchOfZeros(t, 1)
		var frame fetchedFrame
		frame.reset(batch)
		frame.lendTo(l.Log)
		if err := l.AppendFollower(env.Time{}, record.Batch(frame.bytes), l.out); err != nil {
			t.Fatal(err)
		}
		c.then(l)
		if isReused := frame.take() != nil; isReused != c.isReused {
			t.Errorf("%s: reused is %t", name, isReused)
		}
		if frame.take() != nil {
			t.Errorf("%s: the frame is returned twice", name)
		}
		l.tasks.Discard()
	}
}
