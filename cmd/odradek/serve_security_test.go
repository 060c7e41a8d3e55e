package main

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"odradek/checker/oracle"
	"odradek/checker/testpki"
)

// loginScript is a golden script that the simulator cannot play, because node/host handles logins.
func loginScript(t *testing.T) *oracle.Script {
	s, err := oracle.Load("testdata/logins.txt")
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// secureListener returns the overrides for a node whose listener for clients has a protocol.
func secureListener(protocol, mechanism string) []string {
	return []string{"listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:" + protocol,
		"sasl.enabled.mechanisms=" + mechanism, "sasl.mechanism.inter.broker.protocol=" + mechanism}
}

func TestLoginsMatchKafka(t *testing.T) {
	s, overrides := loginScript(t), secureListener("SASL_PLAINTEXT", "PLAIN")
	for key, value := range s.Config {
		overrides = append(overrides, strings.Replace(key, "sasl_plaintext", "plaintext", 1)+"="+value)
	}
	if diff, err := oracle.Play(s, oracle.TCP{Addr: startNode(t, overrides...)}); diff != "" || err != nil {
		t.Errorf("%v\n%s", err, diff)
	}
}

// formats create a data directory with the user alice.
var formats = map[string]func(t *testing.T, data string) error{
	"kafka-storage": func(_ *testing.T, data string) error { return os.CopyFS(data, os.DirFS("testdata/kafka_storage")) },
	"odradek": func(t *testing.T, data string) error {
		file := testpki.WriteFile(t.TempDir(), "server.properties", "log.dirs="+data)
		return command("format", "-c", file, "-t", "b2RyYWRlay1vcmFjbGUtMQ", "--add-scram", "SCRAM-SHA-256=[name=alice,password=secret]").Run()
	},
}

func TestCommandsLogInAsTheUserOfAddScram(t *testing.T) {
	ca, dir := testpki.NewCA("ca"), t.TempDir()
	keys, trust := testpki.WriteFile(dir, "keys", ca.Issue("node").PEM()), testpki.WriteFile(dir, "ca", ca.CertificatePEM())
	with := func(password string) string {
		return "--command-config=" + testpki.WriteFile(dir, "client", fmt.Sprintf("security.protocol=SASL_SSL\nssl.truststore.location=%s\n"+
			"sasl.mechanism=SCRAM-SHA-256\nsasl.jaas.config=ScramLoginModule required username=alice password=%q;", trust, password))
	}
	for name, format := range formats {
		t.Run(name, func(t *testing.T) {
			data, lines := t.TempDir(), strings.Repeat(strings.Repeat("x", 999)+"\n", 3000)
			if err := format(t, data); err != nil {
				t.Fatal(err)
			}
			cli := odradekCLI(startNodeInDir(t, data, append(secureListener("SASL_SSL", "SCRAM-SHA-256"), "ssl.keystore.location="+keys)...))
			cli.mustRun(t, "", "topic", "create", "a", with("secret"))
			cli.mustRun(t, lines, "produce", "a", with("secret"))
			if got := cli.mustRun(t, "", "consume", "a", "--from-beginning", "--exit-at-end", with("secret")); got != lines {
				t.Errorf("consumed %d bytes that differ from the %d produced", len(got), len(lines))
			}
			if _, errs := cli.mustFail(t, 1, "", "topic", "list", with("wrong")); !strings.Contains(errs, "SASL_AUTHENTICATION_FAILED") {
				t.Error(errs)
			}
		})
	}
}
