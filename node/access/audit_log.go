package access

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/wire"
)

// Limits of the audit log, so that a client cannot fill the disk with it.
const (
	auditWindow       = time.Minute
	maxAuditEvents    = 1000 // different ones in a window, for each auditSource
	maxAuditNameBytes = 256
)

// auditLog writes decisions to the node's log. An event is written at once. Its repetitions are counted,
// and their number is written at the end of the window.
type auditLog struct {
	m           *machine.Machine
	logsAllowed bool
	denials     int64

	events  []auditEvent       // of this window, in order
	repeats map[auditEvent]int // of each of events
	written map[auditSource]int
	omitted map[string]int // events above maxAuditEvents, by principal
}

// auditSource has a limit of its own: neither another principal nor allowed actions can hide a denial.
type auditSource struct{ result, principal string }

// auditEvent is one line of the audit log.
type auditEvent struct {
	auditSource
	host     string
	key      int16
	action   wire.Action
	decision Decision
}

func (e auditEvent) String() string {
	return fmt.Sprintf("audit: %s: principal %q, host %q, %v on %v %q, request %s: %s",
		e.result, e.principal, e.host, e.action.Operation, e.action.Type, e.action.Name, wire.KeyName(e.key),
		e.decision.Rule())
}

func newAuditLog(m *machine.Machine, logsAllowed bool) *auditLog {
	return &auditLog{m: m, logsAllowed: logsAllowed}
}

// record logs a decision, if its result is one that is logged.
func (l *auditLog) record(c *client, action wire.Action, d Decision) {
	if d.Allowed && !l.logsAllowed && !isAlwaysLogged(c.key) {
		return
	}
	result := "allowed"
	if !d.Allowed {
		l.denials++
		result = "denied"
		if !c.enforced {
			result = "would be denied"
		}
	}
	action.Name = action.Name[:min(len(action.Name), maxAuditNameBytes)]
	l.add(auditEvent{auditSource{result, c.from.Principal}, c.from.Host, c.key, action, d})
}

// isAlwaysLogged reports whether an API changes what clients may do. Changes of ACLs have lines of their own.
func isAlwaysLogged(key int16) bool {
	return key == int16(kmsg.AlterUserSCRAMCredentials) || key == int16(kmsg.AlterClientQuotas)
}

func (l *auditLog) add(e auditEvent) {
	if l.repeats == nil {
		l.repeats, l.written, l.omitted = map[auditEvent]int{}, map[auditSource]int{}, map[string]int{}
		l.m.After(auditWindow, l.endWindow)
	}
	if len(e.action.Name) == maxAuditNameBytes {
		e.action.Name = strings.Clone(e.action.Name) // releases the rest of a long name
	}
	switch _, known := l.repeats[e]; {
	case known:
		l.repeats[e]++
	case l.written[e.auditSource] == maxAuditEvents:
		l.omitted[e.principal]++
	default:
		l.written[e.auditSource]++
		l.events, l.repeats[e] = append(l.events, e), 0
		l.m.Out.LogTo(env.AuthorizerLogger, env.Info, "%s", e.String())
	}
}

// endWindow writes what was only counted.
func (l *auditLog) endWindow() {
	for _, e := range l.events {
		if n := l.repeats[e]; n > 0 {
			l.m.Out.LogTo(env.AuthorizerLogger, env.Info, "%v (%d more in the last minute)", e, n)
		}
	}
	for _, principal := range slices.Sorted(maps.Keys(l.omitted)) {
		l.m.Out.LogTo(env.AuthorizerLogger, env.Warn, "audit: %d decisions for principal %q were not logged: "+
			"it had more than %d different ones in the last minute",
			l.omitted[principal], principal, maxAuditEvents)
	}
	l.events, l.repeats, l.written, l.omitted = nil, nil, nil, nil
}
