package quorum

import (
	"fmt"

	"odradek/node/env"
)

// logger drops the log messages of raft, and turns its fatal ones into panics that callRaft
// recovers.
type logger struct{}

// raftPanic is the value with which raft panics when its log contradicts what other voters say.
// The cause is a disk, or another voter, that lost data it had confirmed.
type raftPanic string

func (logger) Debug(...any)            {}
func (logger) Debugf(string, ...any)   {}
func (logger) Error(...any)            {}
func (logger) Errorf(string, ...any)   {}
func (logger) Info(...any)             {}
func (logger) Infof(string, ...any)    {}
func (logger) Warning(...any)          {}
func (logger) Warningf(string, ...any) {}

// Fatal and the following methods panic. callRaft recovers the panic and stops the voter.
func (logger) Fatal(v ...any)                 { panic(raftPanic(fmt.Sprint(v...))) }
func (logger) Fatalf(format string, v ...any) { panic(raftPanic(fmt.Sprintf(format, v...))) }
func (logger) Panic(v ...any)                 { panic(raftPanic(fmt.Sprint(v...))) }
func (logger) Panicf(format string, v ...any) { panic(raftPanic(fmt.Sprintf(format, v...))) }

// callRaft calls raft. An error or a raftPanic stops this voter.
func (q *Quorum) callRaft(now env.Time, out *env.Outbox, do func() error) {
	defer func() {
		switch c := recover().(type) {
		case nil:
		case raftPanic:
			q.tasks.fail(now, fmt.Errorf("raft: %s", string(c)), out)
		default:
			panic(c)
		}
	}()
	if err := do(); err != nil {
		q.tasks.fail(now, err, out)
	}
}
