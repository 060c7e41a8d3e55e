package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestListenersGivenAloneAreTakenWithoutOneForControllers(t *testing.T) {
	b, err := (&serveCmd{Override: []string{"listeners=PLAINTEXT://127.0.0.1:19092"}}).loadConfig()
	if err != nil {
		t.Fatal(err)
	}
	if len(b.Listeners) != 1 || b.Listeners[0].Port != 19092 || len(b.ControllerListeners) > 0 || len(b.Voters) > 0 {
		t.Fatalf("%+v %+v %+v", b.Listeners, b.ControllerListeners, b.Voters)
	}
	b, err = (&serveCmd{
		Override: []string{"listeners=PLAINTEXT://127.0.0.1:19092,CONTROLLER://127.0.0.1:9093"},
	}).loadConfig()
	if err != nil || len(b.ControllerListeners) != 1 || len(b.Voters) != 1 {
		t.Fatalf("%+v, %v", b, err)
	}
}

func TestTwoNodesNeverShareALogDirectory(t *testing.T) {
	data := t.TempDir()
	startNodeInDir(t, data)
	second := command("serve", "--data", data, "--override", "listeners=PLAINTEXT://"+freeAddr(t))
	output, err := second.CombinedOutput()
	if err == nil || !strings.Contains(string(output), data+" is in use by another process") {
		t.Errorf("the second one ended with %v:\n%s", err, output)
	}
}

func TestANodeKeepsServingWhenTheDirectoryOfAPartitionIsRemoved(t *testing.T) {
	data := t.TempDir()
	at := odradekCLI(startNodeInDir(t, data, "log.roll.ms=1"))
	for _, topic := range []string{"kept", "removed"} {
		at.mustRun(t, "", "topic", "create", "-t", topic)
		at.mustRun(t, "a\n", "produce", "-t", topic)
	}
	if err := os.RemoveAll(filepath.Join(data, "removed-0")); err != nil {
		t.Fatal(err)
	}
	at.mustRun(t, "b\n", "produce", "-t", "removed") // rolls a new segment in the missing directory
	at.mustRun(t, "b\n", "produce", "-t", "kept")
	got := at.mustRun(t, "", "consume", "-t", "kept", "--from-beginning", "-e")
	if strings.Join(strings.Fields(got), " ") != "a b" {
		t.Errorf("it has %q", got)
	}
}
