package env

import (
	"fmt"
	"slices"
)

// Level is the severity of a log message.
type Level int8

// Levels, as Log4j has them. Messages have one from Debug to Error; the others are only set for loggers.
const (
	Trace Level = iota - 1
	Debug
	Info
	Warn
	Error
	Fatal
	Off
	Inherited // the logger has the level of RootLogger
)

// LevelNames are the names of the levels from Trace to Off.
var LevelNames = []string{"TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL", "OFF"}

// Name returns the name of a level other than Inherited.
func (l Level) Name() string { return LevelNames[l-Trace] }

// ParseLevel returns the level with a name, which is in upper case.
func ParseLevel(name string) (l Level, ok bool) {
	i := slices.Index(LevelNames, name)
	return Trace + Level(i), i >= 0
}

// Logger is a class of log messages with a level of its own.
type Logger uint8

// Loggers.
const (
	RootLogger        Logger = iota // the process, its connections and certificates
	ControllerLogger                // machine 0
	ServerLogger                    // shards
	AuthorizerLogger                // the audit log
	RequestLogger                   // each request to a broker
	StateChangeLogger               // each change of a replica's leader or ISR
	loggerCount
)

// LoggerNames are the names of Kafka's loggers for the same subjects, by Logger.
var LoggerNames = []string{
	"root", "org.apache.kafka.controller", "kafka.server", "kafka.authorizer.logger", "kafka.request.logger",
	"state.change.logger",
}

// ParseLogger returns the logger with a name.
func ParseLogger(name string) (l Logger, ok bool) {
	i := slices.Index(LoggerNames, name)
	return Logger(i), i >= 0
}

// LogLevels has the level of each Logger. That of RootLogger is never Inherited. As an effect of machine 0 it
// replaces the levels by which the world filters messages.
type LogLevels [loggerCount]Level

func (LogLevels) effect() {}

// DefaultLogLevels are the levels without a configuration. As in Kafka, the root level neither hides the audit
// log nor turns on the log of requests.
var DefaultLogLevels = LogLevels{
	RootLogger: Info, ControllerLogger: Inherited, ServerLogger: Inherited, StateChangeLogger: Inherited,
	AuthorizerLogger: Info, RequestLogger: Warn,
}

// Of returns the lowest level of the messages that a logger writes.
func (all *LogLevels) Of(l Logger) Level {
	if all[l] == Inherited {
		return all[RootLogger]
	}
	return all[l]
}

// LogTo is Logf with another logger than that of the machine.
func (o *Outbox) LogTo(logger Logger, level Level, format string, args ...any) {
	o.Emit(Log{Level: level, Logger: logger, Text: fmt.Sprintf(format, args...)})
}

// LogLimited is Logf for a message that may occur for each partition or group. The host limits its rate, even if no
// request has caused it.
func (o *Outbox) LogLimited(level Level, format string, args ...any) {
	o.Emit(Log{Level: level, Kind: format, Text: fmt.Sprintf(format, args...)})
}

// Advice is what the text of a log message tells an operator to do, in a form for programs. The simulator
// follows it, and so tests that it works.
type Advice struct {
	Action Action
	Path   string // the directory of DeleteReplica
}

// Action is a kind of Advice.
type Action uint8

// Actions.
const (
	NoAction         Action = iota
	AddVoter                // run "odradek cluster add-voter" for this node
	DeleteReplica           // delete the directory of a replica
	RecoverCluster          // run "odradek cluster recover" if all controllers run and none is active
	RestartNode             // repair the disk of the log directory, and restart the node
	ElectLongestLogs        // run "odradek cluster elect-leaders" when all brokers run
)

// Advisef emits a log message whose text gives advice.
func (o *Outbox) Advisef(advice Advice, level Level, format string, args ...any) {
	o.Emit(Log{Level: level, Text: fmt.Sprintf(format, args...), Advice: advice})
}
