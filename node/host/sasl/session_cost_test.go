package sasl

import (
	"encoding/base64"
	"runtime"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

func TestALoginCostsASmallMultipleOfItsSize(t *testing.T) {
	f := newFixture(t)
	message := func(text string) kmsg.Request {
		return &kmsg.SASLAuthenticateRequest{Version: 2, SASLAuthBytes: []byte(text)}
	}
	tagged := message("").(*kmsg.SASLAuthenticateRequest)
	for i := range uint32(4000) {
		tagged.UnknownTags.Set(i, nil)
	}
	numbers := strings.Repeat(",0", 150_000)
	header := base64.RawURLEncoding.EncodeToString([]byte(`{"alg":"RS256","x":[0` + numbers + "]}"))
	for mechanism, req := range map[string]kmsg.Request{
		plainName:    tagged,
		scram256Name: message("n,,n=alice,r=a" + strings.Repeat(",", 400_000)),
		scram512Name: &kmsg.DescribeGroupsRequest{Groups: make([]string, 100_000)},
		oauthName:    message("n,,\x01auth=Bearer " + header + ".e30.AA\x01\x01"),
	} {
		s := f.server.NewSession()
		handshake := wire.AppendRequest(nil, 1, "", &kmsg.SASLHandshakeRequest{Version: 1, Mechanism: mechanism})
		f.must(s.Handle(handshake[4:], f.now).Err)
		frame := wire.AppendRequest(nil, 2, "", req)[4:]
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		s.Handle(frame, f.now)
		runtime.ReadMemStats(&after)
		if used := int(after.TotalAlloc - before.TotalAlloc); used > 4*len(frame) || s.Principal() != "" {
			t.Errorf("%s: %d bytes for a frame of %d", mechanism, used, len(frame))
		}
	}
}
