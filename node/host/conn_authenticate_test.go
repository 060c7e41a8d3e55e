package host

import (
	"crypto/tls"
	"io"
	"net"
	"testing"
	"time"

	"odradek/internal/testpki"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/host/sasl"
	"odradek/node/host/security"
)

// identityMachine responds to each request with the principal of its connection.
func identityMachine(t testing.TB) env.Machine {
	principals := map[env.ConnID]string{}
	return lifecycle(func(_ env.Time, ev env.Event, out *env.Outbox) {
		switch ev := ev.(type) {
		case env.ConnOpened:
			principals[ev.Conn] = ev.Principal
		case env.Probe:
			respondToProbe(ev, out)
		case env.SASLStep:
			principals[ev.Conn] = ev.Principal
			out.Emit(&env.Reply{Conn: ev.Conn, Parts: []env.Part{{Bytes: ev.Response}}})
		case *env.Request:
			out.Emit(&env.Reply{Conn: ev.Conn, Parts: []env.Part{{Bytes: framed("you are " + principals[ev.Conn])}}})
		case env.ConnClosed:
			if _, known := principals[ev.Conn]; !known {
				t.Error("ConnClosed without ConnOpened")
			}
		}
	})
}

var testCA = testpki.NewCA("ca")

// secureSettings are for a node and for a client.
func secureSettings(protocol string, id testpki.Identity) map[string]string {
	values := map[string]string{
		"listeners":                            "A://127.0.0.1:0",
		"inter.broker.listener.name":           "A",
		"listener.security.protocol.map":       "A:" + protocol,
		"security.protocol":                    protocol,
		"ssl.truststore.certificates":          testCA.CertificatePEM(),
		"ssl.principal.mapping.rules":          "RULE:CN=([a-z]+)/$1/",
		"sasl.enabled.mechanisms":              "PLAIN",
		"sasl.mechanism.inter.broker.protocol": "PLAIN",
		"sasl.mechanism":                       "PLAIN",
		"sasl.jaas.config":                     "PlainLoginModule required username=bob password=b user_bob=b;",
	}
	if id.Key != nil {
		values["ssl.keystore.key"], values["ssl.keystore.certificate.chain"] = id.KeyPEM(), id.CertificatePEM()
	}
	return values
}

func newSecurity(t testing.TB, protocol string, more ...config.Setting) (s *security.Node) {
	b, _, err := config.Load(config.SettingsFrom(secureSettings(protocol, testCA.Issue("node"))), more)
	if err == nil {
		s, err = security.New(b, func(env.Level, string) {})
	}
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func startSecureNode(t *testing.T, cfg Config, protocol string, more ...config.Setting) *node {
	cfg.Security = newSecurity(t, protocol, more...)
	cfg.Listeners = []Listener{{Name: "A", Addr: "127.0.0.1:0"}}
	return startNode(t, cfg, identityMachine(t))
}

// identify returns the response of identityMachine, or "" if the client is refused.
func (n *node) identify(t *testing.T, protocol string, id testpki.Identity) string {
	c, err := security.NewClient(secureSettings(protocol, id))
	if err != nil {
		t.Fatal(err)
	}
	conn, err := c.Dial(t.Context(), n.addrs[0], testTimeout)
	if err != nil {
		return ""
	}
	defer conn.Close()
	response, _ := sasl.Over(conn)(framed("request"))
	return string(response)
}

func TestThePrincipalComesFromTheLoginOrTheCertificate(t *testing.T) {
	const all, own = "ssl.client.auth", "listener.name.a.ssl.client.auth"
	alice, none := testCA.Issue("alice"), testpki.Identity{}
	for name, c := range map[string]struct {
		server, key, value, client string
		id                         testpki.Identity
		want                       string
	}{
		"required":         {"SSL", all, "required", "SSL", alice, "you are User:alice"},
		"missing":          {"SSL", all, "required", "SSL", none, ""},
		"expired":          {"SSL", all, "required", "SSL", testCA.Issue("alice", testpki.Expired), ""},
		"no rule":          {"SSL", all, "required", "SSL", testCA.Issue("007"), ""},
		"forged":           {"SSL", all, "requested", "SSL", testpki.NewCA("ca").Issue("alice"), ""},
		"optional":         {"SSL", all, "requested", "SSL", none, "you are "},
		"not requested":    {"SSL", all, "none", "SSL", alice, "you are "},
		"plain text":       {"SSL", all, "none", "PLAINTEXT", none, ""},
		"login":            {"SASL_SSL", all, "required", "SASL_SSL", none, "you are User:bob"},
		"both":             {"SASL_SSL", own, "required", "SASL_SSL", alice, "you are User:bob"},
		"only login":       {"SASL_SSL", own, "required", "SASL_SSL", none, ""},
		"only certificate": {"SASL_SSL", own, "required", "SSL", alice, ""},
		"unexpected TLS":   {"SASL_PLAINTEXT", all, "none", "SASL_SSL", none, ""},
	} {
		t.Run(name, func(t *testing.T) {
			n := startSecureNode(t, Config{}, c.server, config.Setting{Key: c.key, Value: c.value})
			if got := n.identify(t, c.client, c.id); got != c.want {
				t.Errorf("%q, want %q", got, c.want)
			}
		})
	}
}

// helloOnly ends a handshake when the server has responded to the first message. It sends no alert.
type helloOnly struct{ net.Conn }

func (c helloOnly) Read(p []byte) (int, error) {
	_, _ = c.Conn.Read(p)
	return 0, io.EOF
}

func TestUnfinishedHandshakesHoldNoSlot(t *testing.T) {
	n := startSecureNode(t, Config{HandshakeTimeout: time.Hour}, "SASL_SSL")
	for range 40 {
		_, _ = n.dial(t).Write([]byte{22, 3, 1})
		_ = tls.Client(helloOnly{n.dial(t)}, &tls.Config{ServerName: "a"}).Handshake()
	}
	if got := n.identify(t, "SASL_SSL", testpki.Identity{}); got != "you are User:bob" {
		t.Errorf("response %q", got)
	}
}

func TestUnfinishedHandshakesAreClosed(t *testing.T) {
	for _, protocol := range []string{"SSL", "SASL_PLAINTEXT"} {
		n := startSecureNode(t, Config{HandshakeTimeout: time.Millisecond}, protocol)
		if _, err := io.ReadAll(n.dial(t)); err != nil || !n.logged("did not complete the handshake") {
			t.Errorf("%s: %v", protocol, err)
		}
	}
}

func TestSessionsFromBeforeTheMetadataAreClosed(t *testing.T) { startupSessionsAreClosed(t) }

func startupSessionsAreClosed(t testing.TB) {
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	b, _, err := config.Load(config.SettingsFrom(map[string]string{
		"process.roles":                      "controller",
		"listeners":                          "SASL_PLAINTEXT://127.0.0.1:0",
		"controller.listener.names":          "SASL_PLAINTEXT",
		"sasl.enabled.mechanisms":            "SCRAM-SHA-256",
		"sasl.mechanism.controller.protocol": "SCRAM-SHA-256",
		"sasl.jaas.config":                   "ScramLoginModule required username=a password=old;",
	}), nil)
	must(err)
	cfg := Config{Listeners: []Listener{{Name: "SASL_PLAINTEXT", Addr: "127.0.0.1:0", Controller: true}}}
	cfg.Security, err = security.New(b, func(env.Level, string) {})
	must(err)
	identity := identityMachine(t)
	n := startNode(t, cfg, &funcMachine{step: func(now env.Time, ev env.Event, out *env.Outbox) {
		if _, is := ev.(*env.Request); is { // the metadata arrives, without the user
			out.Emit(env.SetCredentials{ReplaceAll: true})
			out.Emit(env.SetDynamicConfigs{})
		}
		identity.Step(now, ev, out)
	}})
	conn, err := cfg.Security.ToControllers.Dial(t.Context(), n.addrs[0], testTimeout)
	must(err)
	defer conn.Close()
	if response, err := sasl.Over(conn)(framed("request")); err == nil {
		t.Errorf("the session continues: %s", response)
	}
}
