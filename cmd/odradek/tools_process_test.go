package main

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/transcript"
	"odradek/internal/testpki"
	"odradek/node/config"
)

func runProcess(c *exec.Cmd) transcript.Result {
	var stdout, stderr strings.Builder
	c.Stdout, c.Stderr = &stdout, &stderr
	_ = c.Run() // the exit code is -1 if it did not start
	return transcript.Result{Stdout: stdout.String(), Stderr: stderr.String(), Code: c.ProcessState.ExitCode()}
}

// installedTools is a directory with the links of "odradek tools install".
type installedTools string

func installTools(t *testing.T) installedTools {
	dir := filepath.Join(t.TempDir(), "bin")
	requireNoError(t, command("tools", "install", dir).Run())
	return installedTools(dir)
}

func (dir installedTools) command(t *testing.T, line string) *exec.Cmd {
	words := strings.Fields(line)
	c := exec.CommandContext(t.Context(), filepath.Join(string(dir), words[0]), words[1:]...)
	c.Env = append(command().Env, "LOG_DIR=", "SIGNAL=")
	return c
}

// startUntil starts a command, and returns when a line of its output contains a text. finish waits for its end.
func startUntil(t *testing.T, c *exec.Cmd, text string) (finish func() (rest string, code int)) {
	pipe, err := c.StdoutPipe()
	c.Stderr = c.Stdout
	requireNoError(t, errors.Join(err, c.Start()))
	out := bufio.NewReader(pipe)
	for line := ""; !strings.Contains(line, text); {
		line, err = out.ReadString('\n')
		requireNoError(t, err)
	}
	return func() (string, int) {
		rest, _ := io.ReadAll(out) // the caller checks it
		_ = c.Wait()
		return string(rest), c.ProcessState.ExitCode()
	}
}

func TestInstallReplacesOnlyItsOwnLinks(t *testing.T) {
	dir := string(installTools(t))
	requireNoError(t, command("tools", "install", dir).Run())
	script := testpki.WriteFile(dir, "kafka-topics.sh", "#!/bin/sh")
	if r := runProcess(command("tools", "install", dir)); r.Code == 0 || !strings.Contains(r.Stderr, script) {
		t.Errorf("Kafka's script is not protected:\n%s", r)
	}
	requireNoError(t, command("tools", "install", dir, "--force").Run())
	_, err := os.Readlink(script)
	requireNoError(t, err)
}

func TestToolWaitsForDaemonThatIsStoppedByItsID(t *testing.T) {
	// no other node on this machine has this id
	bin, addr, id := installTools(t), freeAddr(t), fmt.Sprint(1<<30+os.Getpid())
	file := testpki.WriteFile(t.TempDir(), "server.properties", "listeners=PLAINTEXT://"+addr+"\nlog.dirs="+t.TempDir())
	finish := startUntil(t, bin.command(t, "kafka-topics.sh --create --topic a --bootstrap-server "+addr),
		"could not be established")
	lifetime, inherited, err := os.Pipe() // ends with the daemon
	start := bin.command(t, "kafka-server-start.sh -daemon "+file+" --override node.id="+id)
	start.ExtraFiles = []*os.File{inherited}
	requireNoError(t, errors.Join(err, start.Run(), inherited.Close()))
	if out, code := finish(); code != 0 || !strings.Contains(out, "Created topic a.") {
		t.Errorf("exit %d: %s", code, out)
	}
	requireNoError(t, bin.command(t, "kafka-server-stop --node-id="+id).Run())
	_, err = io.ReadAll(lifetime)
	requireNoError(t, errors.Join(err, lifetime.Close()))
	logFile := filepath.Join(string(bin), "../logs/kafkaServer.out")
	if log, err := os.ReadFile(logFile); !bytes.Contains(log, []byte(addr)) {
		t.Errorf("log of the daemon: %s%v", log, err)
	}
}

func mustRunTool(t *testing.T, addr, stdin, line string) string {
	t.Helper()
	r := runOurTool(t.Context(), strings.Fields(line+" --bootstrap-server "+addr), stdin)
	if r.Code != 0 || strings.Contains(r.Stderr, "ERROR") {
		t.Fatalf("%s\n%s", line, r)
	}
	return r.Stdout
}

func TestConsoleConsumerCommitsAfterSignal(t *testing.T) {
	addr := startNode(t, "group.initial.rebalance.delay.ms=0", "offsets.topic.num.partitions=1")
	mustRunTool(t, addr, "first\n", "kafka-console-producer --topic a")
	consumer := installTools(t).command(t,
		"kafka-console-consumer --topic a --group g --from-beginning --bootstrap-server "+addr)
	finish := startUntil(t, consumer, "first")
	requireNoError(t, consumer.Process.Signal(syscall.SIGTERM))
	if out, code := finish(); code != 143 || out != "Processed a total of 1 messages\n" {
		t.Errorf("exit %d: %s", code, out)
	}
	mustRunTool(t, addr, "second\n", "kafka-console-producer --topic a")
	got := mustRunTool(t, addr, "", "kafka-console-consumer --topic a --group g --from-beginning --max-messages 1")
	if got != "second\n" {
		t.Errorf("the group continues with %q", got)
	}
}

func TestConsoleProducerKeepsBatchSizeAndOrder(t *testing.T) {
	addr := startNode(t, "message.max.bytes=30000")
	lines := strings.Repeat(strings.Repeat("a short line\n", 2999)+strings.Repeat("x", 20_000)+"\n", 2) +
		strings.Repeat(strings.Repeat("y", 20_000)+"\n", 3)
	mustRunTool(t, addr, lines, "kafka-console-producer --topic a")
	got := mustRunTool(t, addr, "",
		"kafka-console-consumer --topic a --partition 0 --from-beginning --max-messages 6003")
	if got != lines {
		t.Error("the consumed lines are not the produced ones")
	}
}

func TestACLsAreRemovedOnlyAfterConfirmation(t *testing.T) {
	addr := startNode(t, "authorizer.class.name="+config.StandardAuthorizer, "super.users=User:ANONYMOUS")
	mustRunTool(t, addr, "", "kafka-acls --add --allow-principal User:u --topic a --topic b")
	mustRunTool(t, addr, "n\ny\n", "kafka-acls --remove --topic a --topic b")
	got := mustRunTool(t, addr, "", "kafka-acls --list")
	if !strings.Contains(got, "name=a") || strings.Contains(got, "name=b") {
		t.Error(got)
	}
}

func TestCompletionKnowsToolsAndCommands(t *testing.T) {
	for line, want := range map[string]string{
		"/bin/kafka-topics.sh --list --if":       "--if-exists\n--if-not-exists\n",
		"kafka-configs --entity-type b":          "broker-loggers\nbrokers\n",
		"kafka-storage format -c ":               "",
		"odradek tools kafka-storage format --s": "--standalone\n",
		"odradek tools kafka-to":                 "kafka-topics\n",
		"odradek produce --compression z":        "zstd\n",
	} {
		if got := runProcess(command("tools", "complete", "--", line)); got.Stdout != want || got.Code != 0 {
			t.Errorf("%s:\n%s", line, got)
		}
	}
}

func TestConsumerKeepsItsPositionWhenItJoinsAgain(t *testing.T) {
	addr := startNode(t, "group.initial.rebalance.delay.ms=0", "offsets.topic.num.partitions=1")
	assigned := make(chan bool, 10)
	cfg := client.Config{
		Warn: func(string) {},
		Properties: map[string]string{"bootstrap.servers": addr, "group.id": "g", "group.instance.id": "i",
			"enable.auto.commit": "false", "auto.offset.reset": "earliest", "heartbeat.interval.ms": "10"},
	}
	mustRunTool(t, addr, "first\n", "kafka-console-producer --topic a")
	consumer, err := cfg.NewConsumer(client.Subscription{Topic: "a", OnAssigned: func([]admin.Partition) {
		assigned <- true
	}})
	admin, adminErr := cfg.DialAdmin(t.Context())
	requireNoError(t, errors.Join(err, adminErr))
	defer consumer.Close()
	defer admin.Close()
	var values []string
	poll := func() error {
		return consumer.Poll(t.Context(), 1, func(records []*kgo.Record) error {
			values = append(values, string(records[0].Value))
			return nil
		})
	}
	requireNoError(t, poll())
	requireNoError(t,
		admin.Do(&kmsg.LeaveGroupRequest{Group: "g", Members: []kmsg.LeaveGroupRequestMember{{InstanceID: new("i")}}}))
	polled := make(chan error, 1)
	go func() { polled <- poll() }()
	_, _ = <-assigned, <-assigned
	mustRunTool(t, addr, "second\n", "kafka-console-producer --topic a")
	if err := <-polled; !slices.Equal(values, []string{"first", "second"}) {
		t.Errorf("consumed %q: %v", values, err)
	}
}
