package conformance

import (
	"encoding/binary"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

const createScript = `# a comment
> CreateTopics v4 {"Topics": [{"Topic": "a", "NumPartitions": 1, "ReplicationFactor": 1}]}
< {"ThrottleMillis": 0, "Topics": [{"Topic": "a", "ErrorCode": "NONE", "ErrorMessage": null}]}
`

const topicExistsResponse = `{"ThrottleMillis": 0, ` +
	`"Topics": [{"Topic": "a", "ErrorCode": "TOPIC_ALREADY_EXISTS", "ErrorMessage": null}]}`

const topicAlreadyExists = 36

func playScript(t *testing.T, text string, responses ...any) (diff string, f *fakeBroker) {
	t.Helper()
	f = &fakeBroker{t: t, responses: responses}
	diff, err := Play(mustParse(t, text), f)
	if err != nil {
		t.Fatal(err)
	}
	if len(f.responses) > 0 {
		t.Fatalf("%d answers are left", len(f.responses))
	}
	return diff, f
}

func TestEqualResponsesHaveNoDifference(t *testing.T) {
	diff, f := playScript(t, createScript, createTopicsResponse("a", 0))
	if diff != "" || f.dialed != 1 || f.closed != 1 {
		t.Errorf("%s\ndialled %d, hung up %d", diff, f.dialed, f.closed)
	}
	req := kmsg.NewPtrCreateTopicsRequest()
	req.SetVersion(4)
	header := len(requestFrame(req)) - len(req.AppendTo(nil))
	err := req.ReadFrom(f.frames[0][header:])
	if err != nil || req.Topics[0].Topic != "a" || req.TimeoutMillis != 60000 {
		t.Errorf("%v: sent %+v", err, req)
	}
}

func TestDifferencesNameTheLine(t *testing.T) {
	diff, _ := playScript(t, createScript, createTopicsResponse("a", topicAlreadyExists))
	want := `here:2: > CreateTopics v4 {"Topics": [{"Topic": "a", "NumPartitions": 1, "ReplicationFactor": 1}]}
  - {"ThrottleMillis": 0, "Topics": [{"Topic": "a", "ErrorCode": "NONE", "ErrorMessage": null}]}
  + ` + topicExistsResponse + "\n"
	if diff != want {
		t.Errorf("%s\nwant\n%s", diff, want)
	}
}

func TestAConnectionThatEndsIsADifference(t *testing.T) {
	if diff, _ := playScript(t, createScript, "closed"); !strings.Contains(diff, "\n  + closed\n") {
		t.Error(diff)
	}
}

func TestADifferenceThatIsMeantIsHonoured(t *testing.T) {
	documented := createScript + "! topics are like that here\n<o " + topicExistsResponse + "\n"
	if diff, _ := playScript(t, documented, createTopicsResponse("a", topicAlreadyExists)); diff != "" {
		t.Errorf("our answer differs from ours:\n%s", diff)
	}
	diff, _ := playScript(t, documented, createTopicsResponse("a", 0))
	if !strings.Contains(diff, "  - "+topicExistsResponse) {
		t.Errorf("Kafka's answer is taken for ours:\n%s", diff)
	}
}

func TestRecordingReplacesOnlyKafkasResponse(t *testing.T) {
	documented := createScript + "! topics are like that here\n<o closed\n"
	s := mustParse(t, documented)
	err := Record(s, &fakeBroker{t: t, responses: []any{createTopicsResponse("a", topicAlreadyExists)}})
	if err != nil {
		t.Fatal(err)
	}
	want := strings.Replace(documented,
		`< {"ThrottleMillis": 0, "Topics": [{"Topic": "a", "ErrorCode": "NONE", "ErrorMessage": null}]}`,
		"< "+topicExistsResponse, 1)
	if s.String() != want {
		t.Errorf("%s\nwant\n%s", s, want)
	}
}

func TestWritingDownDifferencesKeepsReasonsAndDropsThoseOfNone(t *testing.T) {
	for _, c := range []struct {
		before string
		code   int16
		want   string
	}{
		{createScript, 0, createScript},
		{createScript, topicAlreadyExists, createScript + "! so\n<o " + topicExistsResponse + "\n"},
		{createScript + "! as ever\n<o closed\n", topicAlreadyExists,
			createScript + "! as ever\n<o " + topicExistsResponse + "\n"},
		{createScript + "! as ever\n<o closed\n", 0, createScript},
	} {
		s := mustParse(t, c.before)
		err := RecordDifferences(s, &fakeBroker{t: t, responses: []any{createTopicsResponse("a", c.code)}}, "so")
		if err != nil || s.String() != c.want {
			t.Errorf("%v\n%s\nwant\n%s", err, s, c.want)
		}
	}
}

func TestSavedValuesAreUsedInLaterRequests(t *testing.T) {
	_, f := playScript(t, `> InitProducerID v0 {}
< {"ThrottleMillis": 0, "ErrorCode": "NONE", "ProducerID": "<producer 1>", "ProducerEpoch": 0}
@save p = ProducerID
> InitProducerID v3 {"ProducerID": "$p"}
< closed`, initProducerIDResponse(0x1122334455667788, 0), "closed")
	if !strings.Contains(string(f.frames[1]), "\x11\x22\x33\x44\x55\x66\x77\x88") {
		t.Errorf("%x", f.frames[1])
	}
}

func TestEqualIDsHaveEqualPlaceholders(t *testing.T) {
	text := ""
	for _, n := range []string{"1", "2", "1"} {
		text += "> InitProducerID v0 {}\n" + `< {"ThrottleMillis": 0, "ErrorCode": "NONE", "ProducerID": "<producer ` +
			n + `>", "ProducerEpoch": 0}` + "\n"
	}
	diff, _ := playScript(t, text, initProducerIDResponse(500, 0), initProducerIDResponse(7, 0),
		initProducerIDResponse(500, 0))
	if diff != "" {
		t.Error(diff)
	}
	diff, _ = playScript(t, text, initProducerIDResponse(500, 0), initProducerIDResponse(7, 0),
		initProducerIDResponse(7, 0))
	if !strings.Contains(diff, "here:5") {
		t.Errorf("another id passes for the first:\n%s", diff)
	}
}

func TestARequestIsRepeatedUntilItsConditionHolds(t *testing.T) {
	text := "@until Topics[0].ErrorCode = TOPIC_ALREADY_EXISTS\n" +
		strings.Replace(createScript, `"NONE"`, `"TOPIC_ALREADY_EXISTS"`, 1)
	diff, f := playScript(t, text, createTopicsResponse("a", 0), createTopicsResponse("a", 0),
		createTopicsResponse("a", topicAlreadyExists))
	if diff != "" || len(f.frames) != 3 {
		t.Errorf("%d requests\n%s", len(f.frames), diff)
	}
}

func TestOnlyTheLastResponseToRepeatedRequestsIsCompared(t *testing.T) {
	diff, f := playScript(t, "@repeat 3\n"+createScript+"> raw 01\n< hex aa",
		createTopicsResponse("a", 7), createTopicsResponse("a", 8), createTopicsResponse("a", 0), []byte{0xaa})
	if diff != "" || len(f.frames) != 4 {
		t.Errorf("%d requests\n%s", len(f.frames), diff)
	}
}

func TestAConditionThatNeverHoldsIsGivenUp(t *testing.T) {
	f := &fakeBroker{t: t}
	for range maxPolls {
		f.responses = append(f.responses, createTopicsResponse("a", 0))
	}
	_, err := Play(mustParse(t, "@until Topics[0].ErrorCode = X\n"+createScript), f)
	if err == nil || !strings.Contains(err.Error(), "here:3: condition not met after 500 requests") {
		t.Error(err)
	}
}

func TestConnectionsAreNamedAndDialledAnewOnceTheyEnd(t *testing.T) {
	_, f := playScript(t, `> raw 01
< hex aa
@conn b
> raw 02
< closed
> raw 03
< hex bb
@conn
> raw 04
< hex cc`, []byte{0xaa}, "closed", []byte{0xbb}, []byte{0xcc})
	if want := []int{1, 2, 3, 1}; !slices.Equal(f.connNumbers, want) || f.closed != 3 {
		t.Errorf("connections %v, want %v; %d hung up", f.connNumbers, want, f.closed)
	}
}

func TestProduceWithoutAcksAwaitsNoResponse(t *testing.T) {
	text := "> Produce v9 {\"Acks\": 0}\n< nothing\n"
	if diff, f := playScript(t, text); diff != "" || len(f.frames) != 1 {
		t.Errorf("%d requests\n%s", len(f.frames), diff)
	}
}

func TestAKeyAndItsBodyAreSentBehindAHeader(t *testing.T) {
	_, f := playScript(t, "> key 999 v2 aa bb\n< closed", "closed")
	frame := f.frames[0]
	key := binary.BigEndian.Uint16(frame)
	if key != 999 || frame[3] != 2 || !strings.HasSuffix(string(frame), "oracle\xaa\xbb") {
		t.Errorf("%x", frame)
	}
}

func TestMetadataChangesMayTakeTime(t *testing.T) {
	_, f := playScript(t, createScript+"> InitProducerID v0 {}\n< closed", createTopicsResponse("a", 0), "closed")
	if f.metadataWaits != 1 {
		t.Errorf("settled %d times", f.metadataWaits)
	}
}

func TestInvalidStepsNameTheLine(t *testing.T) {
	wrongID, _ := binary.Append(nil, binary.BigEndian, []int32{correlationID + 1, 0})
	for _, c := range []struct {
		text     string
		response any
		want     string
	}{
		{"> Nothing v1 {}", nil, `here:1: no request is named "Nothing"`},
		{"> CreateTopics 4 {}", nil, `here:1: not a version: "4"`},
		{"> CreateTopics v4 {", nil, "here:1: fields: unexpected EOF"},
		{"> CreateTopics v4 {} {}", nil, "here:1: text after the fields"},
		{`> CreateTopics v4 {"Topic": 1}`, nil, "here:1: CreateTopicsRequest has no field Topic"},
		{`> CreateTopics v4 {"Topics": [{"Topic": 1}]}`, nil, "here:1: Topics: [0]: Topic: expected a string, got 1"},
		{`> CreateTopics v4 {"TimeoutMillis": 9999999999}`, nil,
			"here:1: TimeoutMillis: 9999999999 does not fit int32"},
		{`> Fetch v13 {"Topics": [{"TopicID": "$id"}]}`, nil, "here:1: no value is saved as $id"},
		{"> raw 0", nil, "here:1: hexadecimal: encoding/hex: odd length hex string"},
		{"> key 1", nil, `here:1: key and version are needed: "1"`},
		{"@save a = Topics", nil, "here:1: Topics: there is no response"},
		{createScript + "@save a = Topics[1].Topic", createTopicsResponse("a", 0),
			"here:4: Topics[1].Topic: no element [1] of 1"},
		{createScript, errFake, "here:2: the fake fails"},
		{createScript, []byte{0}, "here:2: response of 1 bytes has no correlation id"},
		{createScript, wrongID, "here:2: correlation id is 8, want 7"},
		{createScript, append(responseFrame(createTopicsResponse("a", 0)), 0), "here:2: response has"},
		{createScript, responseFrame(createTopicsResponse("a", 0))[:9], "here:2: response cannot be decoded"},
	} {
		f := &fakeBroker{t: t, responses: []any{c.response}}
		if _, err := Play(mustParse(t, c.text), f); err == nil || !strings.HasPrefix(err.Error(), c.want) {
			t.Errorf("%s: %v, want %s", c.text, err, c.want)
		}
	}
	_, err := Play(mustParse(t, createScript), &fakeBroker{t: t, responses: []any{errFake}})
	if !errors.Is(err, errFake) {
		t.Error(err)
	}
}
