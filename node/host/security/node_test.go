package security

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"odradek/internal/testpki"
	"odradek/node/config"
	"odradek/node/env"
)

// load returns a node whose listener A has a protocol, and its log. The lines of properties end with "|".
func load(t *testing.T, protocol, properties string) (*Node, *strings.Builder, error) {
	keys := testpki.WriteFile(t.TempDir(), "keys", testpki.NewCA("ca").Issue("a").PEM())
	text := "listeners=A://127.0.0.1:1|inter.broker.listener.name=A|listener.security.protocol.map=A:" + protocol +
		"|ssl.keystore.location=" + keys + "|" + properties
	settings, _ := config.Parse(strings.ReplaceAll(text, "|", "\n"))
	b, _, err := config.Load(settings, nil)
	if err != nil {
		t.Fatal(err)
	}
	log := &strings.Builder{}
	n, err := New(b, func(_ env.Level, text string) { fmt.Fprintln(log, text) })
	return n, log, err
}

const plain = `sasl.enabled.mechanisms=PLAIN|sasl.mechanism.inter.broker.protocol=PLAIN|` +
	`listener.name.a.plain.sasl.jaas.config=PlainLoginModule required username=a password=b user_a=b;|`

func TestUnprotectedListenersCauseAWarning(t *testing.T) {
	for _, c := range [][3]string{
		{"PLAINTEXT", "", ""},
		{"PLAINTEXT", "listeners=A://[::1]:1", ""},
		{"PLAINTEXT", "listeners=A://:1", "no authentication"},
		{"SSL", "listeners=A://10.0.0.1:1|ssl.client.auth=requested", "no authentication"},
		{"SSL", "listeners=A://:1|listener.name.a.ssl.client.auth=required", ""},
		{"SASL_PLAINTEXT", plain + "listeners=A://:1", "no encryption"},
		{"SASL_SSL", plain + "listeners=A://:1", ""},
		{"SASL_SSL", plain + "sasl.enabled.mechanisms=PLAIN,GSSAPI", "GSSAPI is not supported"},
		{
			"SASL_SSL",
			plain + "sasl.enabled.mechanisms=PLAIN,OAUTHBEARER|" +
				"listener.name.a.oauthbearer.sasl.jaas.config=OAuthBearerLoginModule required;",
			"unsigned tokens",
		},
	} {
		_, log, err := load(t, c[0], c[1])
		if err != nil || (log.Len() == 0) != (c[2] == "") || !strings.Contains(log.String(), c[2]) {
			t.Errorf("%q: log %q, %v", c, log, err)
		}
	}
}

func TestMistakesPreventTheStartAndNameTheSetting(t *testing.T) {
	for setting, want := range map[string]string{
		"ssl.keystore.location=": "set ssl.keystore.location",
		"ssl.truststore.location=/missing": "ssl.truststore.location: " +
			"open /missing",
		"ssl.enabled.protocols=TLSv1": "ssl.enabled.protocols",
		"sasl.enabled.mechanisms=GSSAPI": "sasl.enabled.mechanisms " +
			"must contain",
		"sasl.enabled.mechanisms=SCRAM-SHA-256":                                     "sasl.mechanism.inter.broker.protocol",
		"sasl.enabled.mechanisms=PLAIN,OAUTHBEARER":                                 "jwks.endpoint.url",
		"principal.builder.class=com.example.B":                                     "principal.builder.class",
		"listener.name.a.plain.sasl.server.callback.handler.class=com.example.Ldap": "cannot run Java classes",
	} {
		if _, _, err := load(t, "SASL_SSL", plain+setting); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", setting, err)
		}
	}
}

func TestExpiryIsLoggedDailyFromThirtyDaysAhead(t *testing.T) {
	n, log, _ := load(t, "SSL", "")
	for _, c := range []struct{ hoursLeft, lines int }{
		{31 * 24, 0}, {30 * 24, 1}, {30*24 - 23, 1}, {29 * 24, 2}, {1, 3}, {-1, 4},
	} {
		n.reload(n.Expiries()["A"].NotAfter.Add(-time.Duration(c.hoursLeft) * time.Hour))
		if strings.Count(log.String(), "expire") != c.lines {
			t.Fatalf("%d hours ahead:\n%s", c.hoursLeft, log)
		}
	}
}

func TestDynamicConfigsReplaceTheKeyStore(t *testing.T) {
	n, log, _ := load(t, "SSL", "ssl.allow.dn.changes=true")
	for _, file := range []string{
		testpki.WriteFile(t.TempDir(), "keys", testpki.NewCA("b").Issue("b").PEM()), "/missing", "/missing",
	} {
		n.SetDynamicConfigs(map[string]string{"listener.name.a.ssl.keystore.location": file})
		n.reload(time.Now())
	}
	if got := n.Expiries()["A"].Subject; got != "CN=b" || strings.Count(log.String(), "cannot reload") != 1 {
		t.Errorf("subject %s, log:\n%s", got, log)
	}
}

func TestAStartUsesTheDynamicStoresAtOnceAndWithoutComparison(t *testing.T) {
	n, log, _ := load(t, "SSL", "")
	for _, name := range []string{"first", "refused"} {
		n.SetDynamicConfigs(map[string]string{
			"listener.name.a.ssl.keystore.location": testpki.WriteFile(t.TempDir(),
				"keys", testpki.NewCA("b").Issue(name).PEM()),
		})
		before := n.Expiries()["A"].Subject
		n.reload(time.Now())
		if before != "CN=first" || n.Expiries()["A"].Subject != before {
			t.Errorf("%s: subject %s, log:\n%s", name, before, log)
		}
	}
}

func TestASecretAsTheNameOfAStoreIsNotLogged(t *testing.T) {
	t.Setenv("SECRET", "hunter2")
	n, log, _ := load(t, "SSL", "config.providers=env|config.providers.env.class=EnvVarConfigProvider")
	n.SetDynamicConfigs(map[string]string{"listener.name.a.ssl.keystore.location": "${env:SECRET}"})
	if strings.Contains(log.String(), "hunter2") || !strings.Contains(log.String(), "open ${env:SECRET}") {
		t.Error(log)
	}
}
