//go:build interop

package main

import (
	"flag"
	"os"
	"testing"

	"odradek/conformance"
)

var rewriteLogins = flag.Bool("rewrite", false, "write Kafka's responses into testdata/logins.txt")

func TestLoginScriptHasTheResponsesOfKafka(t *testing.T) {
	s, addr := loginScript(t), freeAddr(t)
	k, err := conformance.Start(t.Context(), conformance.Setup{
		Dir: t.TempDir(), Listeners: []string{"SASL_PLAINTEXT://" + addr}, Overrides: withProtocols(s.Config),
	})
	if err != nil {
		t.Fatal(err)
	}
	defer k.Kill()
	before := s.String()
	if err = conformance.Record(s, conformance.TCP{Addr: addr}); err == nil && *rewriteLogins {
		before, err = s.String(), os.WriteFile(s.Name, []byte(s.String()), 0o644)
	}
	if diff := conformance.Diff(before, s.String()); err != nil || diff != "" {
		t.Errorf("%v\n%s", err, diff)
	}
}

func withProtocols(config map[string]string) map[string]string {
	config["listener.security.protocol.map"] = "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT"
	return config
}
