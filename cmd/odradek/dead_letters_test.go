package main

import (
	"regexp"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/kafkatest"
)

func deadLetterFor(offset string, key, value []byte, more ...kgo.RecordHeader) *kgo.Record {
	r := &kgo.Record{Topic: "dlq.jobs", Key: key, Value: value, Headers: more}
	for _, h := range [][2]string{
		{"topic", "jobs"}, {"partition", "0"}, {"offset", offset}, {"group", "workers"}, {"delivery.count", "1"},
		{"message", "Offset rejected by client."},
	} {
		r.Headers = append(r.Headers, kgo.RecordHeader{Key: "__dlq.errors." + h[0], Value: []byte(h[1])})
	}
	return r
}

func TestDeadLettersAreListedAndPublishedAgainUnlessTheirRecordsAreLost(t *testing.T) {
	broker := kafkatest.Start(t)
	at, cl := odradekCLI(broker.Addr), broker.Client()
	broker.CreateTopics(1, "jobs", "dlq.jobs", "retry")
	at.mustRun(t, "a:0\nb:1\nc:2\nd:3\ne:4\n", "produce", "jobs", "-K", ":")
	omitted := kgo.RecordHeader{Key: "__dlq.errors.omitted", Value: []byte("value")}
	err := cl.ProduceSync(t.Context(),
		deadLetterFor("0", []byte("a"), []byte("0"), kgo.RecordHeader{Key: "own", Value: []byte("x")}),
		deadLetterFor("1", nil, nil), // its original is deleted
		deadLetterFor("2", []byte("c"), nil, omitted),
		deadLetterFor("3", nil, nil),
		deadLetterFor("3", nil, nil),
		deadLetterFor("4", []byte("of an earlier topic"), nil, omitted),
		&kgo.Record{Topic: "dlq.jobs"},
	).FirstErr()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := kadm.NewClient(cl).DeleteRecords(t.Context(), kadm.Offsets{"jobs": {0: {At: 2}}}); err != nil {
		t.Fatal(err)
	}

	out := at.mustRun(t, "", "dead-letters", "list", "dlq.jobs", "--offset", "1", "--end-offset", "3")
	want := `^PARTITION .* CAUSE\n0 +1 +\S+Z +workers +jobs-0@1 +1 +no +rejected\n0 +2 .* too large .*\n$`
	if !regexp.MustCompile(want).MatchString(out) {
		t.Error(out)
	}
	republish := []string{"dead-letters", "republish", "dlq.jobs", "--to", "retry"}
	out, errs := at.mustFail(t, 1, "", append(republish, "--execute")...)
	if !strings.Contains(errs, "the records of 2 letters were removed; use --skip-removed to publish the other 3") {
		t.Error(out, errs)
	}
	at.mustRun(t, "", append(republish, "--skip-removed")...)
	at.mustRun(t, "", append(republish, "--execute", "--group", "other")...)
	at.mustRun(t, "", append(republish, "--skip-removed", "--execute")...)
	out = at.mustRun(t, "", "consume", "retry", "--from-beginning", "-e", "-K", ":", "--property", "print.headers=true")
	if out != "own:x:a:0\nNO_HEADERS:c:2\nNO_HEADERS:d:3\n" {
		t.Error(out)
	}
}

func TestLettersForOneOffsetOfTwoTopicsWithTheSameNameAreBothPublished(t *testing.T) {
	broker := kafkatest.Start(t)
	at, cl := odradekCLI(broker.Addr), broker.Client()
	broker.CreateTopics(1, "jobs", "dlq.jobs")
	for _, value := range []string{"old", "new", "new"} {
		err := cl.ProduceSync(t.Context(), deadLetterFor("0", nil, []byte(value))).FirstErr()
		if err != nil {
			t.Fatal(err)
		}
	}
	at.mustRun(t, "", "dead-letters", "republish", "dlq.jobs", "--to", "jobs", "--execute")
	if out := at.mustRun(t, "", "consume", "jobs", "--from-beginning", "-e"); out != "old\nnew\n" {
		t.Error(out)
	}
}
