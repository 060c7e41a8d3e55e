package image_test

import (
	"go/version"
	"os"
	"regexp"
	"strings"
	"testing"

	"odradek/deploy/internal/engine"
	"odradek/internal/testpki"
)

func TestMain(m *testing.M) { engine.Main(m) }

const dataVolume = "/var/lib/kafka/data"

var defaultPort = []string{"9092:9092"}

func TestRecordsOnTheVolumeOutlastTheContainer(t *testing.T) {
	spec := engine.Spec{Ports: defaultPort, Mounts: map[string]string{dataVolume: engine.NewVolume(t, dataVolume)}}
	first := engine.Run(t, spec)
	first.WaitForLog(engine.BrokerReady)
	engine.Client(t, "one\n", "produce", "orders")
	for line := range strings.Lines(first.Stop()) {
		if strings.Contains(line, "WARN") && !strings.Contains(line, "no authentication") {
			t.Errorf("a start without configuration logs: %s", line)
		}
	}

	spec.Env = []string{"KAFKA_NUM_PARTITIONS=3"} // replaces the default file
	engine.Run(t, spec).WaitForLog(engine.BrokerReady)
	expect(t, engine.Client(t, "", "consume", "orders", "--from-beginning", "--exit-at-end"), "one\n")
}

func TestKafkasToolsAndHealthChecksWorkInTheContainer(t *testing.T) {
	c := engine.Run(t, engine.Spec{Command: []string{"/etc/kafka/docker/run", "KAFKA_NUM_PARTITIONS=4"}})
	c.WaitForLog(engine.BrokerReady)
	expect(t, c.Exec("id -un"), "appuser")
	expect(t, c.Exec("/opt/kafka/bin/kafka-topics.sh --bootstrap-server localhost:9092 --create --topic a"),
		"Created topic a.")
	expect(t, c.Exec("kafka-topics --bootstrap-server localhost:9092 --describe"), "PartitionCount: 4")
	expect(t, c.Exec("kafka-storage.sh info -c /opt/kafka/config/server.properties"), "5L6g3nShT-eMCtK--X86sw")
	c.Exec("wget -qO- localhost:9404/healthz")
}

// Testcontainers starts a shell that waits for a script. It writes the script when it knows the
// published port, and then waits for a line in the log.
func TestTheStartProcedureOfTestcontainersWorks(t *testing.T) {
	for name, start := range map[string]string{
		"run":   "/etc/kafka/docker/run",
		"steps": "cd /etc/kafka/docker; source ./bash-config; . ./configureDefaults; . ./configure; . ./launch",
	} {
		t.Run(name, func(t *testing.T) {
			c := engine.Run(t, engine.Spec{
				Names: []string{"0123abcd"}, Ports: []string{"31234:9092"},
				Command: []string{
					"sh", "-c", "echo waiting; until [ -x /tmp/start.sh ]; do sleep 0.1; done; /tmp/start.sh",
				},
				Env: strings.Fields(
					`CLUSTER_ID=4L6g3nShT-eMCtK--X86sw KAFKA_NODE_ID=1 KAFKA_PROCESS_ROLES=broker,controller
					KAFKA_LISTENERS=PLAINTEXT://0.0.0.0:9092,BROKER://0.0.0.0:9093,CONTROLLER://0.0.0.0:9094
					KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT
					KAFKA_INTER_BROKER_LISTENER_NAME=BROKER KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER
					KAFKA_CONTROLLER_QUORUM_VOTERS=1@localhost:9094
					KAFKA_LOG_FLUSH_INTERVAL_MESSAGES=9223372036854775807
					KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=1 KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS=1
					KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS=0 KAFKA_LOG4J_ROOT_LOGLEVEL=ERROR`),
			})
			c.WaitForLog("waiting")
			script := "#!/bin/bash\n" +
				"export KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:31234,BROKER://0123abcd:9093\n" + start
			c.Exec("echo '" + script + "' >/tmp/start.sh; chmod +x /tmp/start.sh")
			c.WaitForLog("Transitioning from RECOVERY to RUNNING")
			c.WaitForLog("Kafka Server started")
			checkRoundTrip(t, 1, "--bootstrap-server", "localhost:31234")
		})
	}
}

func TestAMountedFileAndSecretsConfigureTLS(t *testing.T) {
	ca, dir := testpki.NewCA("CA"), engine.NewVolume(t, "/etc/kafka/secrets")
	trusted := writeFile(t, dir+"/ca.pem", ca.CertificatePEM())
	writeFile(t, dir+"/node.pem", ca.Issue("node").PEM())
	writeFile(t, dir+"/server.properties",
		"ssl.keystore.type=PEM\ngroup.initial.rebalance.delay.ms=0\nlisteners=REPLACED://:1")
	engine.Run(t, engine.Spec{
		Ports: defaultPort, Mounts: map[string]string{"/etc/kafka/secrets": dir, "/mnt/shared/config": dir},
		Env: []string{
			"KAFKA_ADVERTISED_LISTENERS=SSL://127.0.0.1:9092,PLAINTEXT://localhost:19092",
			"KAFKA_SSL_KEYSTORE_FILENAME=node.pem",
		},
	}).WaitForLog(engine.BrokerReady)
	client := writeFile(t, dir+"/client",
		"security.protocol=SSL\nssl.truststore.type=PEM\nssl.truststore.location="+trusted)
	checkRoundTrip(t, 1, "--bootstrap-server", "127.0.0.1:9092", "--command-config", client)
}

func TestAVolumeCanBeFormattedForADynamicQuorum(t *testing.T) {
	spec := engine.Spec{
		Mounts: map[string]string{dataVolume: engine.NewVolume(t, dataVolume)},
		Env: strings.Fields(`KAFKA_LISTENERS=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
			KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=localhost:9093`),
	}
	code, log := engine.Run(t, spec).Wait()
	if code != 1 {
		t.Errorf("exit code %d without a format, want 1", code)
	}
	expect(t, log, "odradek format")

	format := spec
	format.Command = []string{
		"sh", "-c",
		"odradek container --configure-only && odradek format -c /opt/kafka/config/server.properties --standalone",
	}
	engine.Run(t, format).Wait()
	engine.Run(t, spec).WaitForLog(engine.BrokerReady)
}

func TestTheImageRunsWithRestrictions(t *testing.T) {
	engine.Run(t, engine.Spec{User: "123456:0"}).WaitForLog(engine.BrokerReady)
	engine.Run(t, engine.Spec{ReadOnly: true}).WaitForLog(engine.BrokerReady)
}

func TestMistakesStopTheContainerWithAnExplanation(t *testing.T) {
	for want, spec := range map[string]engine.Spec{
		"chown -R 1000": {Mounts: map[string]string{dataVolume: engine.NewVolume(t, "/mnt")}},
		"node.id":       {Env: []string{"KAFKA_NODE_ID=one"}},
		"NAME=value":    {Command: []string{"/etc/kafka/docker/run", "server.properties"}},
		"needs a key": {
			Env: []string{"KAFKA_ADVERTISED_LISTENERS=SSL://a:1234", "KAFKA_INTER_BROKER_LISTENER_NAME=SSL"},
		},
	} {
		code, log := engine.Run(t, spec).Wait()
		if code != 1 || !strings.Contains(log, want) {
			t.Errorf("exit code %d, want 1 and %q in:\n%s", code, want, log)
		}
	}
}

// The images of Go do not download another toolchain.
func TestTheContainerfileHasAtLeastTheGoVersionOfTheModule(t *testing.T) {
	module := regexp.MustCompile(`(?m)^go (.*)`).FindStringSubmatch(readFile(t, "../../go.mod"))[1]
	image := regexp.MustCompile(`golang:([0-9.]+)-`).FindStringSubmatch(readFile(t, "../../Containerfile"))[1]
	if version.Compare("go"+image, "go"+module) < 0 {
		t.Errorf("the image has Go %s, and go.mod needs %s", image, module)
	}
}

func expect(t *testing.T, text, part string) {
	t.Helper()
	if !strings.Contains(text, part) {
		t.Errorf("%q is missing in:\n%s", part, text)
	}
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// writeFile writes a file that all users can read, and returns its path.
func writeFile(t *testing.T, path, text string) string {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}
