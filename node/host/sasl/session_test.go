package sasl

import (
	"bytes"
	"context"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/wire"
)

func TestSessionsExpireWithTheTokenOrTheLimit(t *testing.T) { sessionsExpire(t) }

func sessionsExpire(t testing.TB) {
	f := newFixture(t)
	for i, hours := range []time.Duration{2, 2, 2, 1} {
		s, lifetime := f.session(allMechanisms[i])
		if s.Principal() != "User:alice" || lifetime.Round(time.Hour) != hours*time.Hour || !f.isServed(s, lifetime) {
			t.Errorf("%s: %q for %v", allMechanisms[i], s.Principal(), lifetime)
		}
		if f.isServed(s, lifetime+time.Second) {
			t.Errorf("%s: a request is served after the session has expired", allMechanisms[i])
		}
	}
}

func TestWrongPasswordsAreRefusedAndNotLogged(t *testing.T) {
	f := newFixture(t)
	for _, mechanism := range allMechanisms {
		for _, user := range []string{"alice", "hunter2"} {
			s := f.server.NewSession()
			_, err := f.client(mechanism, user, "hunter2").LogIn(t.Context(), f.roundTrip(s))
			if err == nil || s.Principal() != "" || strings.Contains(err.Error(), "hunter2") {
				t.Errorf("%s, %s: %v", mechanism, user, err)
			}
		}
	}
}

func TestReloginExtendsTheSessionOnceASecond(t *testing.T) {
	f := newFixture(t)
	s, lifetime := f.session(plainName)
	f.now = f.now.Add(2 * lifetime)
	_, first := f.logIn(s, plainName, "alice")
	if _, second := f.logIn(s, plainName, "alice"); first != nil || second == nil || !f.isServed(s, lifetime) {
		t.Errorf("first login: %v, second: %v", first, second)
	}
}

func TestOnlyTheReloginOfANodeOvertakesOtherResponses(t *testing.T) {
	f, req := newFixture(t), &kmsg.SASLHandshakeRequest{Version: 1, Mechanism: plainName}
	node, _ := f.session(plainName)
	client, _ := f.session(plainName)
	relogin := wire.AppendRequest(nil, ReloginID, ClientID, req)[4:]
	if !node.Handle(relogin, f.now).Unordered || client.Handle(frameOf(req), f.now).Unordered ||
		f.server.NewSession().Handle(relogin, f.now).Unordered {
		t.Error("want only the first response unordered")
	}
}

func TestReloginKeepsTheIdentity(t *testing.T) { reloginKeepsTheIdentity(t) }

func reloginKeepsTheIdentity(t testing.TB) {
	f := newFixture(t)
	for mechanism, user := range map[string]string{plainName: "bob", scram256Name: "alice"} {
		s, _ := f.session(plainName)
		if _, err := f.logIn(s, mechanism, user); err == nil {
			t.Errorf("the session continues for %s with %s", user, mechanism)
		}
	}
}

func TestDeletedUsersAreRefused(t *testing.T) { deletedUsersAreRefused(t) }

func deletedUsersAreRefused(t testing.TB) {
	for _, lastMessage := range []string{"n=alice", ",p="} {
		f := newFixture(t)
		send := f.roundTrip(f.server.NewSession())
		_, err := f.client(scram256Name, "alice", "alice-secret").LogIn(context.Background(),
			func(request []byte) ([]byte, error) {
				if bytes.Contains(request, []byte(lastMessage)) {
					f.users.Set(env.SetCredentials{Credentials: []env.Credential{{User: "alice", Mechanism: 1}}})
				}
				return send(request)
			})
		if err == nil {
			t.Errorf("a user logs in that was deleted before the message with %q", lastMessage)
		}
	}
}

func TestTheErrorAfterARefusedTokenRepeatsTheChallenge(t *testing.T) {
	f := newFixture(t)
	s := f.server.NewSession()
	s.Handle(frameOf(&kmsg.SASLHandshakeRequest{Version: 1, Mechanism: oauthName}), f.now)
	expired := f.provider.Token("alice", map[string]any{"exp": 1})
	for i, message := range []string{"n,,\x01auth=Bearer " + expired + "\x01\x01", "\x01"} {
		r := s.Handle(frameOf(&kmsg.SASLAuthenticateRequest{Version: 1, SASLAuthBytes: []byte(message)}), f.now)
		if !bytes.Contains(r.Response, []byte("invalid_token")) || (r.Err != nil) != (i == 1) {
			t.Errorf("message %d: %q, %v", i, r.Response, r.Err)
		}
	}
}

func TestOnlyApiVersionsIsServedBeforeTheLogin(t *testing.T) {
	f := newFixture(t)
	for key := range 1 << 16 {
		r := f.server.NewSession().Handle([]byte{byte(key >> 8), byte(key), 0, 0}, f.now)
		if r.Pass != (int16(key) == wire.APIVersions) {
			t.Fatalf("key %d: %+v", key, r)
		}
	}
}

// Without a valid secret no sequence of frames logs in, or reaches the machine with another API than ApiVersions.
func FuzzSession(f *testing.F) {
	x := newFixture(f)
	x.server.mechanisms[plainName] = mechanism{start: func() exchange { return passwordHashes{"alice": {}}.check }}
	expired := x.provider.Token("alice", map[string]any{"exp": 1})
	last := []byte("c=biws,r=NONCE,p=" + strings.Repeat("A", 43) + "=")
	wrap := func(b []byte) []byte { return frameOf(&kmsg.SASLAuthenticateRequest{Version: 2, SASLAuthBytes: b}) }
	for i, first := range []string{
		"\x00alice\x00a", "n,,n=alice,r=a", "n,a=bob,n=bob,r=a", "n,,\x01auth=Bearer " + expired + "\x01\x01",
	} {
		f.Add(frameOf(&kmsg.SASLHandshakeRequest{Mechanism: allMechanisms[i]}), []byte(first), last)
		f.Add(frameOf(&kmsg.SASLHandshakeRequest{Version: 1, Mechanism: allMechanisms[i]}),
			wrap([]byte(first)), wrap(last))
	}
	for _, api := range wire.ListedAPIs(wire.OnBroker) {
		req := api.Key.Request()
		req.SetVersion(api.Max)
		f.Add(frameOf(&kmsg.SASLHandshakeRequest{Version: 1, Mechanism: plainName}), frameOf(req), last)
	}
	// 2^32-1 tags
	f.Add(frameOf(&kmsg.SASLHandshakeRequest{Version: 1, Mechanism: plainName}),
		[]byte("\x00\x24\x00\x02abcd\x00\x00\xff\xff\xff\xff\x0f"), last)
	f.Fuzz(func(t *testing.T, a, b, c []byte) {
		s, nonce := x.server.NewSession(), []byte(nil)
		for _, frame := range [][]byte{a, b, c, frameOf(&kmsg.MetadataRequest{})} {
			frame = bytes.Replace(frame, []byte("NONCE"), nonce, 1)
			r := s.Handle(frame, x.now)
			if s.Principal() != "" || (r.Pass && wire.FrameKey(frame) != wire.APIVersions) {
				t.Fatalf("principal %q, result %+v", s.Principal(), r)
			}
			if r.Err != nil {
				return
			}
			_, nonce, _ = bytes.Cut(r.Response, []byte("r="))
			nonce, _, _ = bytes.Cut(nonce, []byte(","))
		}
	})
}

func TestAPanicOfAMechanismEndsOnlyItsLogin(t *testing.T) {
	f := newFixture(t)
	s := f.server.NewSession()
	s.isBare = true
	s.exchange = func(message string, _ time.Time) (progress, error) { panic(message) }
	if r := s.Handle([]byte("hunter2"), f.now); r.Pass || r.Err == nil || strings.Contains(r.Err.Error(), "hunter2") {
		t.Errorf("%+v", r)
	}
}
