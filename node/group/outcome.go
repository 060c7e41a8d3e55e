package group

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
	"odradek/node/env"
)

// What a step takes and leads to is described with the runtime of coordinators.
type (
	Token    = coordinator.Token
	Caller   = coordinator.Caller
	Record   = coordinator.Record
	Origin   = coordinator.Origin
	Producer = coordinator.Producer
	Marker   = coordinator.Marker
	Batch    = coordinator.Batch
	Response = coordinator.Response
)

// Outcome is the result of one step. The owner appends the batch, unless it is empty. It sends
// the responses when that batch is committed; without a batch, when everything appended
// earlier is committed.
type Outcome struct {
	Batch
	Responses []Response
	Messages  []coordinator.Message // to share coordinators; sent at the same time as the responses
	Logs      []env.Log             // for the operator; they do not wait for the commit
}

// HasBatch reports whether the step has something to append.
func (o *Outcome) HasBatch() bool { return len(o.Records) > 0 || o.Marker != nil }

// reply adds the response to a request.
func (o *Outcome) reply(to Token, resp kmsg.Response) {
	o.Responses = append(o.Responses, Response{To: to, Response: resp})
}

// logf adds a log line about a group. The host limits the rate of lines with one format.
func (o *Outcome) logf(group, format string, args ...any) {
	text := fmt.Sprintf("group %.250q: ", group) + fmt.Sprintf(format, args...)
	o.Logs = append(o.Logs, env.Log{Level: env.Info, Kind: format, Text: text})
}

// warnf is logf for a warning.
func (o *Outcome) warnf(group, format string, args ...any) {
	o.logf(group, format, args...)
	o.Logs[len(o.Logs)-1].Level = env.Warn
}
