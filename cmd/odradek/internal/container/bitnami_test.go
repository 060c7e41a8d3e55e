package container

import (
	"slices"
	"strings"
	"testing"

	"odradek/node/config"
	"odradek/node/host/secrets"
)

const bitnamiNode = `KAFKA_CFG_PROCESS_ROLES=controller,broker KAFKA_CFG_CONTROLLER_LISTENER_NAMES=CONTROLLER
	KAFKA_CFG_LISTENERS=CLIENT://:1,INTERNAL://:2,CONTROLLER://:3 KAFKA_CFG_INTER_BROKER_LISTENER_NAME=INTERNAL
	KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=CLIENT:SASL_SSL,INTERNAL:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT
	KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL=SCRAM-SHA-512 KAFKA_CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL=PLAIN
	KAFKA_CLIENT_USERS=a@b;c KAFKA_CLIENT_PASSWORDS=1"\,2 KAFKA_INTER_BROKER_PASSWORD=3
	KAFKA_CONTROLLER_USER=k KAFKA_CONTROLLER_PASSWORD_FILE=/password `

const bitnamiCerts = "/opt/bitnami/kafka/config/certs/"

var bitnamiFiles = files{
	"/password": "4\n", bitnamiCerts + "kafka.keystore.jks": "",
	bitnamiCerts + "kafka.keystore.pem": "chain", bitnamiCerts + "kafka.keystore.key": "key",
}

func TestBitnamiUsersCanLogInOnlyAtTheirListeners(t *testing.T) {
	c, err := Configure(strings.Fields(bitnamiNode), bitnamiFiles.read)
	must(t, err)
	for listener, want := range map[string]string{
		"CLIENT":     `user_a@b=1"\ user_c=2`,
		"INTERNAL":   `password=3 user_a@b=1"\ user_c=2 user_user=3 username=user`,
		"CONTROLLER": "password=4 user_k=4 username=k",
	} {
		settings := config.Security{Values: c.values(), Listener: listener, Mechanism: "PLAIN"}
		modules, err := secrets.LoginModules(settings)
		must(t, err)
		var got []string
		for _, s := range config.SettingsFrom(modules.Options("PlainLoginModule")) {
			got = append(got, s.Key+"="+s.Value)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s has %s, want %s", listener, got, want)
		}
	}
	want := []User{
		{"SCRAM-SHA-256", "a@b", `1"\`}, {"SCRAM-SHA-256", "c", "2"},
		{"SCRAM-SHA-512", "a@b", `1"\`}, {"SCRAM-SHA-512", "c", "2"}, {"SCRAM-SHA-512", "user", "3"},
	}
	if !slices.Equal(c.Users, want) {
		t.Errorf("SCRAM users %q", c.Users)
	}
	if _, warnings, err := config.Load(c.File, c.Overrides); err != nil || len(warnings) > 0 {
		t.Error(warnings, err)
	}
}

func TestBitnamiVariablesSetProperties(t *testing.T) {
	for _, x := range []struct{ environment, key, want string }{
		{"", "listener.name.controller.sasl.enabled.mechanisms", "PLAIN"},
		{"KAFKA_CFG_SASL_ENABLED_MECHANISMS=SCRAM-SHA-512", "listener.name.client.plain.sasl.jaas.config", ""},
		{"KAFKA_CFG_LISTENER_NAME_CLIENT_PLAIN_SASL_JAAS_CONFIG=x", "listener.name.client.plain.sasl.jaas.config", "x"},
		{"KAFKA_CFG_LISTENER_NAME_SASL_SSL_SSL_CLIENT_AUTH=none", "listener.name.sasl_ssl.ssl.client.auth", "none"},
		{"", "ssl.client.auth", "required"},
		{"KAFKA_TLS_CLIENT_AUTH=none", "ssl.client.auth", "none"},
		{"KAFKA_TLS_CLIENT_CLIENT_AUTH=requested", "listener.name.client.ssl.client.auth", "requested"},
		{"", "ssl.truststore.location", bitnamiCerts + "kafka.truststore.jks"},
		{"KAFKA_TLS_TRUSTSTORE_FILE=/ca", "ssl.truststore.location", "/ca"},
		{"KAFKA_CERTIFICATE_PASSWORD=p", "ssl.keystore.password", "p"},
		{"KAFKA_TLS_TYPE=PEM", "ssl.keystore.key", "key"},
	} {
		c, err := Configure(strings.Fields(bitnamiNode+x.environment), bitnamiFiles.read)
		must(t, err)
		if got := c.values()[x.key]; got != x.want {
			t.Errorf("%s: %s is %q, want %q", x.environment, x.key, got, x.want)
		}
	}
}
