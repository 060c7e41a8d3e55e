//go:build interop

package interop

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"odradek/internal/testpki"
)

// mutualTLS stands for a client certificate in a list of mechanisms.
const mutualTLS = "SSL"

var loginMechanisms = []string{mutualTLS, "PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"}

// credentials are the files with which the users node and alice authenticate. A password is the user's name
// with "-secret".
type credentials struct {
	t        *testing.T
	dir      string
	ca       testpki.Identity
	provider *testpki.Provider
}

func newCredentials(t *testing.T) *credentials {
	c := &credentials{t, t.TempDir(), testpki.NewCA("ca"), testpki.NewProvider()}
	t.Cleanup(c.provider.Close)
	var users []string
	for _, user := range []string{"node", "alice"} {
		c.write(user+".pem", c.ca.Issue(user).PEM())
		users = append(users, scramUser("SCRAM-SHA-256", user), scramUser("SCRAM-SHA-512", user))
	}
	c.write("users", users...)
	c.write("ca.pem", c.ca.CertificatePEM())
	c.write("token", c.provider.Token("alice", nil))
	c.write("password", "node-secret")
	return c
}

func scramUser(mechanism, user string) string {
	return fmt.Sprintf("%s=[name=%s,password=%[2]s-secret]", mechanism, user)
}

func (c *credentials) path(name string) string { return filepath.Join(c.dir, name) }

func (c *credentials) write(name string, lines ...string) string {
	return testpki.WriteFile(c.dir, name, strings.Join(lines, "\n"))
}

// loginModule returns the JAAS configuration of a user, without the final semicolon.
func loginModule(mechanism, user, password string) string {
	class := map[string]string{
		"PLAIN": "plain.Plain", "SCRAM": "scram.Scram", "OAUTH": "oauthbearer.OAuthBearer",
	}[mechanism[:5]]
	return fmt.Sprintf(`org.apache.kafka.common.security.%sLoginModule required `+
		`username=%q password=%q clientId=%[2]q clientSecret=%[3]q`, class, user, password)
}

// secure gives a node the settings for all mechanisms on some listeners. It does not set their protocols.
func (c *credentials) secure(s *server, listeners ...string) {
	s.Args = []string{"--user-file", c.path("users")}
	s.addProperties("ssl.keystore.location="+c.path("node.pem"), "ssl.truststore.location="+c.path("ca.pem"),
		"ssl.client.auth=required",
		"ssl.principal.mapping.rules=RULE:CN=(.*)/$1/", "sasl.enabled.mechanisms="+
			strings.Join(loginMechanisms[1:], ","),
		"sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512", "sasl.mechanism.controller.protocol=SCRAM-SHA-512",
		"sasl.oauthbearer.token.endpoint.url="+c.provider.URL+"/token",
		"config.providers=dir",
		"config.providers.dir.class=org.apache.kafka.common.config.provider.DirectoryConfigProvider")
	for key, value := range c.provider.Properties() {
		s.addProperties(key + "=" + value)
	}
	s.setLogin("node", "${dir:"+c.dir+":password}", listeners...)
}

// setLogin sets the user with which a node connects to others.
func (s *server) setLogin(user, password string, listeners ...string) {
	for _, listener := range listeners {
		for _, m := range loginMechanisms[1:] {
			s.addProperties(strings.ToLower("listener.name."+listener+"."+m) + ".sasl.jaas.config=" +
				loginModule(m, user, password) + ` user_node="node-secret" user_alice="alice-secret";`)
		}
	}
}

// addProperties sets properties of the form key=value for the next start.
func (s *server) addProperties(properties ...string) {
	text, err := os.ReadFile(s.Config)
	must(s.t, err)
	lines := strings.Split(string(text), "\n")
	for _, p := range properties {
		key, _, _ := strings.Cut(p, "=")
		lines = append(slices.DeleteFunc(lines, func(line string) bool { return strings.HasPrefix(line, key+"=") }), p)
	}
	must(s.t, os.WriteFile(s.Config, []byte(strings.Join(lines, "\n")), 0o600))
}

// countLogged returns how often a text is in the log.
func (s *server) countLogged(text string) int {
	log, err := os.ReadFile(s.Log)
	must(s.t, err)
	return strings.Count(string(log), text)
}

// checkNotLogged fails the test if the log has a secret, or one of the texts.
func (s *server) checkNotLogged(texts ...string) {
	s.t.Helper()
	for _, text := range append(texts, "-secret", "eyJ", "PRIVATE KEY", "no effect", "is ignored") {
		if s.countLogged(text) > 0 {
			s.t.Errorf("the log of node %d contains %q", s.id, text)
		}
	}
}

func (c *credentials) tlsConfig(moreCAs ...testpki.Identity) *tls.Config {
	pair, err := tls.LoadX509KeyPair(c.path("alice.pem"), c.path("alice.pem"))
	must(c.t, err)
	config := &tls.Config{RootCAs: x509.NewCertPool(), Certificates: []tls.Certificate{pair}}
	for _, ca := range append(moreCAs, c.ca) {
		config.RootCAs.AddCert(ca.Certificate)
	}
	return config
}

// franzOptions returns the options with which a user connects.
func (c *credentials) franzOptions(mechanism, user string) []kgo.Opt {
	auth := scram.Auth{User: user, Pass: user + "-secret"}
	return []kgo.Opt{kgo.DialTLSConfig(c.tlsConfig()), kgo.SASL(map[string][]sasl.Mechanism{
		"PLAIN":         {plain.Auth{User: user, Pass: auth.Pass}.AsMechanism()},
		"SCRAM-SHA-256": {auth.AsSha256Mechanism()},
		"SCRAM-SHA-512": {auth.AsSha512Mechanism()},
		"OAUTHBEARER":   {oauth.Auth{Token: c.provider.Token(user, nil)}.AsMechanism()},
	}[mechanism]...)}
}

// javaProperties returns the properties with which alice connects.
func (c *credentials) javaProperties(mechanism string) []string {
	all := []string{"ssl.truststore.type=PEM", "ssl.truststore.location=" + c.path("ca.pem")}
	switch mechanism {
	case mutualTLS:
		return append(all, "security.protocol=SSL",
			"ssl.keystore.type=PEM", "ssl.keystore.location="+c.path("alice.pem"))
	case "OAUTHBEARER":
		all = append(all, "sasl.oauthbearer.token.endpoint.url="+c.provider.URL+"/token",
			"sasl.login.callback.handler.class="+
				"org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler")
	}
	return append(all, "security.protocol=SASL_SSL", "sasl.mechanism="+mechanism,
		"sasl.jaas.config="+loginModule(mechanism, "alice", "alice-secret")+";")
}

// secureServer is a node whose addr has SASL_SSL.
type secureServer struct {
	*server
	*credentials
	mutualAddr    string // SSL with client certificates
	wrongHostAddr string // the same with the certificate of another host
}

func serveSecurely(t *testing.T, properties ...string) secureServer {
	addr, controller := freeAddr(t), freeAddr(t)
	s := secureServer{
		newServer(t, 1, addr, controller, "1@"+controller, properties...), newCredentials(t), freeAddr(t), freeAddr(t),
	}
	s.secure(s.server, "LOGIN")
	s.addProperties(fmt.Sprintf("listeners=LOGIN://%s,MUTUAL://%s,WRONG://%s,CONTROLLER://%s",
		addr, s.mutualAddr, s.wrongHostAddr, controller),
		"listener.security.protocol.map=LOGIN:SASL_SSL,MUTUAL:SSL,WRONG:SSL,CONTROLLER:SSL",
		"inter.broker.listener.name=LOGIN",
		"listener.name.wrong.ssl.keystore.location="+
			s.write("wrong.pem", s.ca.Issue("node", testpki.ForOtherHost).PEM()),
		"offsets.topic.replication.factor=1", "group.initial.rebalance.delay.ms=0")
	s.startAndWait()
	return s
}
