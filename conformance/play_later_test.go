package conformance

import (
	"errors"
	"slices"
	"strings"
	"testing"
)

// twoConnections sends a request on connection b, and reads its response only after another
// request on the first connection.
const twoConnections = `@conn b
@later b-asks
> InitProducerID v0 {}
@conn
> InitProducerID v0 {}
< {"ThrottleMillis": 0, "ErrorCode": "NONE", "ProducerID": "<producer 1>", "ProducerEpoch": 0}
@await b-asks
< {"ThrottleMillis": 0, "ErrorCode": "NONE", "ProducerID": "<producer 2>", "ProducerEpoch": 0}
@save p = ProducerID
> InitProducerID v3 {"ProducerID": "$p"}
< closed
`

func TestARequestMayBeInFlightWhileAnotherConnectionGoesOn(t *testing.T) {
	diff, f := playScript(t, twoConnections, initProducerIDResponse(5, 0),
		initProducerIDResponse(0x1122334455667788, 0), "closed")
	if diff != "" || !slices.Equal(f.connNumbers, []int{1, 2, 2}) {
		t.Errorf("over connections %v\n%s", f.connNumbers, diff)
	}
	if !strings.Contains(string(f.frames[2]), "\x11\x22\x33\x44\x55\x66\x77\x88") {
		t.Errorf("what was awaited is not saved: %x", f.frames[2])
	}
}

func TestDifferencesOfAwaitedResponsesNameTheLine(t *testing.T) {
	diff, _ := playScript(t, twoConnections, initProducerIDResponse(5, 0),
		initProducerIDResponse(6, topicAlreadyExists), "closed")
	if !strings.Contains(diff, "here:7: @await b-asks\n") || !strings.Contains(diff, "TOPIC_ALREADY_EXISTS") {
		t.Error(diff)
	}
}

func TestAwaitedResponsesAreRecordedBelowTheirLine(t *testing.T) {
	requests := strings.ReplaceAll(twoConnections, "< ", "# ")
	var lines []string
	for line := range strings.Lines(requests) {
		if line[0] != '#' {
			lines = append(lines, line)
		}
	}
	s := mustParse(t, strings.Join(lines, ""))
	err := Record(s,
		&fakeBroker{t: t, responses: []any{initProducerIDResponse(5, 0), initProducerIDResponse(6, 0), "closed"}})
	if err != nil || s.String() != twoConnections {
		t.Errorf("%v\n%s", err, s)
	}
}

func TestAwaitedResponsesCoverTheirRequest(t *testing.T) {
	c, err := coverageOf(t, twoConnections, "InitProducerID v0 NONE\nInitProducerID v3\n")
	if err != nil || len(c.Missing()) > 0 {
		t.Errorf("%v: missing %q", err, c.Missing())
	}
	if got := len(mustParse(t, twoConnections+"@await nothing\n< closed\n").exchanges()); got != 3 {
		t.Errorf("%d exchanges", got)
	}
}

func TestAwaitNeedsARequestInFlight(t *testing.T) {
	for _, text := range []string{"@await b\n", twoConnections + "@await b-asks\n"} {
		f := &fakeBroker{t: t, responses: []any{initProducerIDResponse(5, 0), initProducerIDResponse(6, 0), "closed"}}
		_, err := Play(mustParse(t, text), f)
		if err == nil || !strings.Contains(err.Error(), "no request is pending as") {
			t.Errorf("%s: %v", text, err)
		}
	}
	f := &fakeBroker{t: t, responses: []any{initProducerIDResponse(5, 0), errFake}}
	if _, err := Play(mustParse(t, twoConnections), f); !errors.Is(err, errFake) {
		t.Error(err)
	}
}
