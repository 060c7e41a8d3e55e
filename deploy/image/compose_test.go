package image_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"odradek/deploy/internal/engine"
)

func TestKafkasComposeExamplesWorkUnchanged(t *testing.T) {
	source := os.Getenv("ODRADEK_KAFKA_SOURCE")
	if source == "" {
		t.Skip("set ODRADEK_KAFKA_SOURCE to the absolute path of a checkout of Apache Kafka")
	}
	t.Chdir(source) // the clients' properties have relative paths
	const examples = "docker/examples/docker-compose-files/"
	err := filepath.WalkDir(examples, func(path string, _ fs.DirEntry, err error) error {
		if filepath.Base(path) == "docker-compose.yml" {
			t.Run(strings.TrimPrefix(filepath.Dir(path), examples), func(t *testing.T) {
				if strings.Contains(readFile(t, path), "STORAGE_FORMAT_ARGS") {
					t.Skip("needs a later image than that of Kafka 4.4")
				}
				checkCompose(t, path, clientFlags(path)...)
			})
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// clientFlags returns the flags that a client needs for one of Kafka's examples.
func clientFlags(example string) []string {
	const dir = "docker/examples/fixtures/client-secrets/"
	switch filepath.Base(filepath.Dir(example)) {
	case "ssl":
		return []string{"--command-config", dir + "client-ssl.properties"}
	case "sasl_plaintext":
		return []string{"--command-config", dir + "client-sasl.properties"}
	}
	return nil
}

// checkCompose starts the nodes of a compose file, uses them from the host, and stops them. The
// services with published ports are the brokers.
func checkCompose(t *testing.T, path string, flags ...string) {
	nodes := engine.RunAll(t, engine.ReadCompose(t, path))
	var brokers []string
	for _, c := range nodes {
		c.WaitForLog("Kafka Server started")
		if len(c.Ports) > 0 {
			port, _, _ := strings.Cut(c.Ports[0], ":")
			brokers = append(brokers, "localhost:"+port)
		}
	}
	checkRoundTrip(t, len(brokers), append(flags, "--bootstrap-server", strings.Join(brokers, ","))...)
	for i := range nodes {
		nodes[len(nodes)-1-i].Stop()
	}
}

// checkRoundTrip produces a record to a topic on all brokers, and consumes it in a group.
func checkRoundTrip(t *testing.T, brokers int, flags ...string) {
	t.Helper()
	client := func(input, command string) string {
		t.Helper()
		return engine.Client(t, input, append(strings.Fields(command), flags...)...)
	}
	n := strconv.Itoa(brokers)
	client("", "topic create orders --partitions "+n+" --replication-factor "+n+" --config min.insync.replicas="+n)
	client("one\n", "produce orders")
	expect(t, client("", "consume orders --group readers --from-beginning --max-messages 1"), "one\n")
}
