package wire

import (
	"bytes"
	"fmt"
	"testing"
	"unsafe"

	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestReusedParsersEqualParseRequest(t *testing.T) {
	p := NewParser(DefaultLimits)
	everyVersion(func(key, version int16) {
		if !APIForKey(key).availableOn(OnBroker) {
			return
		}
		for seed := range uint64(30) {
			frame := AppendRequest(nil, 77, fmt.Sprint("me ", seed%3),
				randomRequest(seed, key, version))[sizePrefixLen:]
			want, _ := ParseRequest(frame, DefaultLimits)
			got, err := p.Parse(frame)
			if err != nil || got.Header != want.Header ||
				!bytes.Equal(got.Body.AppendTo(nil), want.Body.AppendTo(nil)) {
				t.Fatalf("%s v%d, seed %d: %+v, %v", KeyName(key), version, seed, got, err)
			}
		}
	})
}

func TestNamesOfAProduceOutliveItsFrame(t *testing.T) {
	id := "transaction"
	req := &kmsg.ProduceRequest{Version: 9, TransactionID: &id, Topics: []kmsg.ProduceRequestTopic{{Topic: "topic"}}}
	for name, parse := range map[string]func([]byte) (Request, error){
		"ParseRequest": func(frame []byte) (Request, error) { return ParseRequest(frame, DefaultLimits) },
		"Parser":       NewParser(DefaultLimits).Parse,
	} {
		frame := AppendRequest(nil, 1, "client", req)[sizePrefixLen:]
		got, err := parse(frame)
		if err != nil {
			t.Fatal(err)
		}
		clear(frame)
		body := got.Body.(*kmsg.ProduceRequest)
		said := fmt.Sprint(got.ClientID, " ", *body.TransactionID, " ", body.Topics[0].Topic)
		if said != "client transaction topic" {
			t.Errorf("%s: %q", name, said)
		}
	}
}

func TestANameIsCopiedOnceAndOnlySoManyAreKept(t *testing.T) {
	n := internedStrings{}
	first := n.intern("same")
	if again := n.intern(string([]byte("same"))); unsafe.StringData(again) != unsafe.StringData(first) {
		t.Error("copied twice")
	}
	for i := range 3 * maxNames {
		n.intern(fmt.Sprint(i))
		n.intern(fmt.Sprintf("%0*d", maxNameLen+1, i))
	}
	if len(n) > maxNames || n["0"] != "" {
		t.Errorf("%d names are kept", len(n))
	}
}
