package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestABundleHasNoSecretsAndNoRecords(t *testing.T) {
	t.Parallel()
	const jaas = `org.apache.kafka.common.security.plain.PlainLoginModule required user_a="planted-1";`
	addr := startNode(t, "num.partitions=2", "offsets.topic.num.partitions=1", "group.initial.rebalance.delay.ms=0",
		"listener.name.other.plain.sasl.jaas.config="+jaas,
		"ssl.key.password=planted-2",
		"unknown.setting=planted-3",
		"sasl.oauthbearer.token.endpoint.url=https://user:planted-4@example.com/token?key=planted-5",
		"sasl.oauthbearer.jwks.endpoint.url=https://user:planted?6@example.com/keys")
	at := odradekCLI(addr)
	at.mustRun(t, "", "topic", "create", "orders", "--config", "retention.ms=123456")
	at.mustRun(t, "planted-7:planted-8\n", "produce", "orders", "-K", ":", "-H", "name=planted-9")
	at.mustRun(t, "", "consume", "orders", "--group", "billing", "--from-beginning", "-c", "1")
	mustRunTool(t, addr, "", "kafka-configs --alter --entity-type users --entity-name alice "+
		"--add-config SCRAM-SHA-256=[password=planted-10]")
	file := filepath.Join(t.TempDir(), "bundle.txt")
	at.mustRun(t, "", "cluster", "bundle", "-o", file)
	text, err := os.ReadFile(file)
	requireNoError(t, err)
	if strings.Contains(string(text), "planted") {
		t.Errorf("there is a secret or a record in:\n%s", text)
	}
	for _, want := range []string{
		"Controller: node 1", "retention.ms=123456", "num.partitions=2", "ssl.key.password=[hidden]",
		"https://[hidden]@example.com/token?[hidden]", "billing: classic, Empty", "orders-1: ",
	} {
		if !strings.Contains(string(text), want) {
			t.Errorf("%q is missing in:\n%s", want, text)
		}
	}
}
