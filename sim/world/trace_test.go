package world

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"odradek/node/env"
)

func hashOf(body any) digest {
	var t trace
	t.event(env.Send{To: 1, Body: body})
	return t.messages
}

func TestHashesOfMessagesKeepNamesAndTextsOut(t *testing.T) {
	type part struct {
		ID    env.UUID
		bytes []byte
	}
	type old struct {
		N     int32
		Parts []part
		By    map[string]int
		Err   error
	}
	type key struct{ Topic env.UUID }
	type piece struct {
		key
		Records []byte
	}
	type grouped struct{ Count int64 }
	type renamed struct {
		*grouped
		Pieces []*piece
		Found  map[string]uint8
		Reason any
	}
	id := env.UUID{1, 2, 3}
	was := old{7, []part{{id, []byte("abc")}}, map[string]int{"a": 1, "b": 2, "c": 3}, errors.New("one text")}
	is := renamed{
		&grouped{7}, []*piece{{key{id}, []byte("abc")}}, map[string]uint8{"c": 3, "a": 1, "b": 2},
		fmt.Errorf("another: %w", errors.New("text")),
	}
	if hashOf(was) != hashOf(is) {
		t.Error("names, texts or grouping change the hash")
	}
	for name, change := range map[string]func(){
		"a number":         func() { is.Count++ },
		"a byte":           func() { is.Pieces[0].Records[2]++ },
		"a byte of an id":  func() { is.Pieces[0].Topic[15]++ },
		"one more entry":   func() { is.Found["d"] = 4 },
		"one more element": func() { is.Pieces = append(is.Pieces, nil) },
	} {
		before := hashOf(is)
		change()
		if hashOf(is) == before {
			t.Errorf("%s does not change the hash", name)
		}
	}
}

func TestTraceHashesKeepTextsOutAndNothingElse(t *testing.T) {
	hash := func(all ...any) digest {
		var t trace
		for _, name := range all {
			t.record(1, 2, 3, name)
		}
		return t.digest
	}
	wake, log := env.WakeAt{At: 5}, env.Log{Level: env.Info, Text: "a"}
	for _, c := range []struct {
		name string
		same bool
		a, b []any
	}{
		{"another text of a log line", true, []any{log}, []any{env.Log{Level: env.Info, Text: "b"}}},
		{"another text of an error", true, []any{&env.DiskDone{Err: errors.New("a")}},
			[]any{&env.DiskDone{Err: errors.New("b")}}},
		{"another reason", true, []any{env.CloseConn{Reason: "a"}}, []any{env.CloseConn{Reason: "b"}}},
		{"another message", true, []any{env.Send{Body: 1}}, []any{env.Send{Body: "x"}}},
		{"another level of a log line", false, []any{log}, []any{env.Log{Level: env.Warn, Text: "a"}}},
		{"another class of error", false, []any{&env.DiskDone{Err: env.ErrExist}},
			[]any{&env.DiskDone{Err: env.ErrNoSpace}}},
		{"another order", false, []any{wake, log}, []any{log, wake}},
		{"another byte", false, []any{&env.Disk{Data: []byte{1}}}, []any{&env.Disk{Data: []byte{2}}}},
		{"another time", false, []any{wake}, []any{env.WakeAt{At: 6}}},
	} {
		if (hash(c.a...) == hash(c.b...)) != c.same {
			t.Errorf("%s: the same hash: %v", c.name, !c.same)
		}
	}
}

func TestAMessageThatContainsItselfFailsTheRun(t *testing.T) {
	type loop struct{ left, right *loop }
	l := &loop{}
	l.left, l.right = l, l
	w, _ := singleNodeWorld(1, machinesOf(func(_ env.Time, _ env.Event, out *env.Outbox) {
		out.Emit(env.Send{To: 0, Body: l})
	}))
	if err := w.Crash(); err == nil || !strings.Contains(err.Error(), "contains itself") {
		t.Errorf("the run ends with %v", err)
	}
}
