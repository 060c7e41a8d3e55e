package streams

import (
	"fmt"
	"path"
	"regexp"
	"runtime"
	"strings"

	"odradek/streams/internal/core"
)

type handle = core.Handle

// App is a topology, and one instance that runs it. Build it from one goroutine, before Run.
// Mistakes are collected, and Run or Test reports all of them with their file and line.
type App struct {
	handle
	stores  map[string]any // *binding[K, V] by name
	current instanceView
}

// New returns an empty application. Its name is the id of its group, and the prefix of the topics
// that it creates.
func New(name string) *App {
	a := &App{stores: map[string]any{}}
	a.topology().Name, a.topology().IdleTimeout = name, defaultIdleTimeout
	a.checkName(&core.Operator{Name: "New", Site: callSite()}, name)
	return a
}

// RecordError is the reason why a bad record stopped the application. It has the fields Topic,
// Partition, Offset, Operator and Err.
type RecordError = core.RecordError

// SkipBadRecords lets the application continue when a record cannot be decoded or encoded, or a
// function returns an error. Only the operator that failed drops the record. A panic always stops
// the application.
func (a *App) SkipBadRecords() { a.topology().SkipsBadRecords = true }

// DeadLetters is SkipBadRecords, and also copies the source record to an existing topic. Its
// headers __streams.errors.* describe the error, as in Kafka Streams. If the result of a window or a
// timer fails, that is the dead letter. One that is too large for the topic is cut, and its header
// __streams.errors.truncated has the length of the whole value.
func (a *App) DeadLetters(topic string) {
	a.SkipBadRecords()
	a.topology().DeadLetters = a.newSink(a.newOperator("DeadLetters"), topic, Murmur2)
}

// UpgradeError is the reason why a new version did not start: it would give wrong results with the state of
// earlier ones. Its message has the names for AcceptChange.
type UpgradeError = core.UpgradeError

// AcceptChange lets this version start although stores, repartitionings or topics with these names have
// changed in a way that affects results. A new store then starts empty, and any other keeps its contents.
// Remove the call when all tasks have run and filled their tables, because it would also accept the next
// change.
func (a *App) AcceptChange(names ...string) {
	a.topology().Accepted = append(a.topology().Accepted, names...)
}

func (a *App) topology() *core.Topology { return core.TopologyOf(a) }

func (a *App) newOperator(name string) *core.Operator {
	t, op := a.topology(), &core.Operator{Name: name, Site: callSite()}
	t.Operators = append(t.Operators, op)
	return op
}

func (a *App) newSink(op *core.Operator, topic string, p Partitioner) *core.Sink {
	a.checkName(op, topic)
	t := a.topology()
	sink := &core.Sink{Index: len(t.Sinks), Topic: topic, Partitioner: p, Operator: op}
	t.Sinks = append(t.Sinks, sink)
	return sink
}

func (a *App) mistake(op *core.Operator, format string, args ...any) {
	t := a.topology()
	t.Mistakes = append(t.Mistakes, fmt.Errorf("%v: %s", op, fmt.Sprintf(format, args...)))
}

var validName = regexp.MustCompile(`^[a-zA-Z0-9._-]{1,249}$`)

func (a *App) checkName(op *core.Operator, name string) {
	if !validName.MatchString(name) {
		a.mistake(op, "%q is not a valid name: use 1 to 249 letters, digits, '.', '_' and '-'", name)
	}
}

// internalTopic returns the name of a new changelog or repartition topic.
func (a *App) internalTopic(op *core.Operator, name, suffix string) string {
	a.checkName(op, name)
	topic := a.topology().Name + "-" + name + "-" + suffix
	if schema, ok := a.topology().Schemas()[topic]; ok {
		a.mistake(op, "%s exists already: choose another name", schema.Name)
	}
	return topic
}

// callSite returns the file and line from which this package was called.
func callSite() string {
	_, here, _, _ := runtime.Caller(0)
	for depth := 1; ; depth++ {
		_, file, line, ok := runtime.Caller(depth)
		if !ok || path.Dir(file) != path.Dir(here) || strings.HasSuffix(file, "_test.go") {
			return fmt.Sprintf("%s:%d", path.Base(file), line)
		}
	}
}
