package main

import (
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"odradek/conformance"
	"odradek/internal/testpki"
	"odradek/node/host/sasl"
	"odradek/node/wire"
)

// loginScript is a golden script that the simulator cannot play, because node/host handles logins.
func loginScript(t *testing.T) *conformance.Script {
	s, err := conformance.Load("testdata/logins.txt")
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
	if diff, err := conformance.Play(s, conformance.TCP{Addr: startNode(t, overrides...)}); diff != "" || err != nil {
		t.Errorf("%v\n%s", err, diff)
	}
}

func TestQuotasDoNotDelayLogins(t *testing.T) {
	addr := startNode(t,
		append(secureListener("SASL_PLAINTEXT", "PLAIN"), "sasl.jaas.config=PlainLoginModule required user_a=b;")...)
	admin, err := kadm.NewOptClient(kgo.SeedBrokers(addr), kgo.SASL(plain.Auth{User: "a", Pass: "b"}.AsMechanism()))
	conn, dialErr := net.Dial("tcp", addr)
	if err := errors.Join(err, dialErr); err != nil {
		t.Fatal(err)
	}
	defer admin.Close()
	defer conn.Close()
	quota := kadm.AlterClientQuotaEntry{
		Entity: kadm.ClientQuotaEntity{{Type: "user"}},
		Ops:    []kadm.AlterClientQuotaOp{{Key: "request_percentage", Value: 1e-6}},
	}
	if results, err := admin.AlterClientQuotas(t.Context(), []kadm.AlterClientQuotaEntry{quota}); err != nil ||
		results[0].Err != nil {
		t.Fatal(results, err)
	}
	req := &kmsg.ApiVersionsRequest{Version: 2}
	frame, err := sasl.Over(conn)(wire.AppendRequest(nil, 1, "test", req))
	resp, _, parseErr := wire.ParseResponse(frame, req)
	if err := errors.Join(err, parseErr); err != nil || resp.(*kmsg.ApiVersionsResponse).ThrottleMillis > 0 {
		t.Errorf("ApiVersions before the login is throttled, or fails: %v", err)
	}
}

// formats create a data directory with the user alice.
var formats = map[string]func(t *testing.T, data string) error{
	"kafka-storage": func(_ *testing.T, data string) error {
		return os.CopyFS(data, os.DirFS("testdata/kafka_storage"))
	},
	"odradek": func(t *testing.T, data string) error {
		file := testpki.WriteFile(t.TempDir(), "server.properties", "log.dirs="+data)
		return command("format", "-c", file, "-t", "b2RyYWRlay1vcmFjbGUtMQ", "--add-scram",
			"SCRAM-SHA-256=[name=alice,password=secret]").Run()
	},
}

func TestCommandsLogInAsTheUserOfAddScram(t *testing.T) {
	ca, dir := testpki.NewCA("ca"), t.TempDir()
	keys := testpki.WriteFile(dir, "keys", ca.Issue("node").PEM())
	trust := testpki.WriteFile(dir, "ca", ca.CertificatePEM())
	with := func(password string) string {
		return "--command-config=" +
			testpki.WriteFile(dir, "client", fmt.Sprintf("security.protocol=SASL_SSL\nssl.truststore.location=%s\n"+
				"sasl.mechanism=SCRAM-SHA-256\nsasl.jaas.config=ScramLoginModule required username=alice password=%q;",
				trust, password))
	}
	for name, format := range formats {
		t.Run(name, func(t *testing.T) {
			data, lines := t.TempDir(), strings.Repeat(strings.Repeat("x", 999)+"\n", 3000)
			if err := format(t, data); err != nil {
				t.Fatal(err)
			}
			cli := odradekCLI(startNodeInDir(t, data,
				append(secureListener("SASL_SSL", "SCRAM-SHA-256"), "ssl.keystore.location="+keys)...))
			cli.mustRun(t, "", "topic", "create", "a", with("secret"))
			cli.mustRun(t, lines, "produce", "a", with("secret"))
			got := cli.mustRun(t, "", "consume", "a", "--from-beginning", "--exit-at-end", with("secret"))
			if got != lines {
				t.Errorf("consumed %d bytes that differ from the %d produced", len(got), len(lines))
			}
			_, errs := cli.mustFail(t, 1, "", "topic", "list", with("wrong"))
			if !strings.Contains(errs, "SASL_AUTHENTICATION_FAILED") {
				t.Error(errs)
			}
		})
	}
}
