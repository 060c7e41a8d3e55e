package sasl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/internal/testpki"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/wire"
)

var allMechanisms = []string{plainName, scram256Name, scram512Name, oauthName}

// fixture is a listener with all mechanisms for alice and bob. Sessions last two hours, tokens one.
type fixture struct {
	t        testing.TB
	server   *Server
	users    Users
	provider *testpki.Provider
	now      time.Time
}

func newFixture(t testing.TB) *fixture {
	f := &fixture{t: t, provider: testpki.NewProvider(), now: time.Now()}
	t.Cleanup(f.provider.Close)
	values := f.provider.Properties()
	values["sasl.enabled.mechanisms"] = "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER"
	values["connections.max.reauth.ms"] = "7200000"
	values["listener.name.a.plain.sasl.jaas.config"] = "PlainLoginModule required " +
		`user_alice="alice-secret" user_bob="bob-secret";`
	var err error
	f.server, err = NewServer(config.Security{Values: values, Listener: "A"}, &f.users, func(string) {})
	f.must(err)
	for _, name := range []string{scram256Name, scram512Name} {
		for _, user := range []string{"alice", "bob"} {
			c, err := ParseCredential(fmt.Sprintf(`%s=[name=%s,password="%[2]s-secret"]`, name, user))
			f.must(err)
			f.users.Set(env.SetCredentials{Credentials: []env.Credential{c}})
		}
	}
	return f
}

func (f *fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) client(mechanism, user, password string) *Client {
	c, err := NewClient(config.Security{Values: map[string]string{
		"sasl.mechanism": mechanism, "sasl.oauthbearer.token.endpoint.url": f.provider.URL + "/token",
		"sasl.jaas.config": fmt.Sprintf("%s required username=%q password=%q clientId=%[2]q clientSecret=%[3]q;",
			loginModules[mechanism], user, password),
	}}, config.SASLMechanism)
	f.must(err)
	return c
}

// roundTrip returns the errors of the server.
func (f *fixture) roundTrip(s *Session) RoundTrip {
	return func(request []byte) ([]byte, error) {
		r := s.Handle(request[4:], f.now)
		if r.Err != nil || r.Pass {
			return nil, cmp.Or(r.Err, errors.New("not handled as a login"))
		}
		return r.Response[4:], nil
	}
}

func (f *fixture) logIn(s *Session, mechanism, user string) (time.Duration, error) {
	return f.client(mechanism, user, user+"-secret").LogIn(context.Background(), f.roundTrip(s))
}

// session returns a session of alice with its lifetime.
func (f *fixture) session(mechanism string) (*Session, time.Duration) {
	s := f.server.NewSession()
	lifetime, err := f.logIn(s, mechanism, "alice")
	f.must(err)
	return s, lifetime
}

// isServed reports whether a request reaches the machine after some time.
func (f *fixture) isServed(s *Session, after time.Duration) bool {
	return s.Handle(frameOf(&kmsg.MetadataRequest{Version: 4}), f.now.Add(after)).Pass
}

func frameOf(req kmsg.Request) []byte { return wire.AppendRequest(nil, 1, "test", req)[4:] }
