//go:build interop

package interop

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"odradek/conformance"
	"odradek/torture/local"
)

// adoption is a cluster of three nodes that Kafka and Odradek run in turns.
type adoption struct {
	t       *testing.T
	nodes   []*server
	sasl    string        // address of a listener with SCRAM
	kafka   []*local.Node // the same nodes, with logs of their own
	clients *program      // java/Adoption.java
	rounds  string        // its directory
}

const adoptionTimeout = 10 * time.Minute

var adoptionProperties = []string{
	"authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:ANONYMOUS",
	"sasl.enabled.mechanisms=SCRAM-SHA-256",
	"listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config=" +
		"org.apache.kafka.common.security.scram.ScramLoginModule required;",
	"listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT",
	"offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1",
	"share.coordinator.state.topic.num.partitions=1", "group.initial.rebalance.delay.ms=0", "min.insync.replicas=2",
	"log.cleaner.backoff.ms=1000", "log.cleaner.min.cleanable.ratio=0.01", "log.cleaner.dedupe.buffer.size=2000000",
	"metadata.log.max.record.bytes.between.snapshots=10000", "auto.create.topics.enable=false",
	"controller.quorum.fetch.timeout.ms=10000", "initial.broker.registration.timeout.ms=600000",
}

func TestKafkaAndOdradekTakeTurnsOnTheSameFiles(t *testing.T) {
	classes := requireInstalled(t, "the Java client", javaClient)
	for _, quorum := range []string{"static", "dynamic"} {
		t.Run(quorum, func(t *testing.T) {
			a := newAdoption(t, quorum == "dynamic")
			a.startKafka()
			a.clients = startBackground(t, smallJava(t, classes, "Adoption", a.nodes[0].addr, a.sasl, a.rounds)...)
			a.round(0)
			a.adopt("The node is running. It can be adopted", "--dry-run")
			a.stopKafka()
			a.adopt("The node is adopted")
			a.expectKafkaToFail()
			a.runOdradek(1)
			a.adopt("The node is given back", "--undo")
			a.startKafka()
			a.round(2)
			a.stopKafka()
			a.adopt("The node is adopted")
			a.runOdradek(3)
		})
	}
}

// newAdoption configures nodes with two log directories, and lets Kafka format them.
func newAdoption(t *testing.T, isDynamic bool) *adoption {
	a := &adoption{t: t, rounds: t.TempDir()}
	var controllers, voters, initial []string
	for i := range 3 {
		controllers = append(controllers, freeAddr(t))
		voters = append(voters, fmt.Sprintf("%d@%s", i+1, controllers[i]))
		initial = append(initial, fmt.Sprintf("%s:%dAAAAAAAAAAAAAAAAAAAAA", voters[i], i+1))
	}
	jars := filepath.Dir(requireInstalled(t, "Kafka", kafkaClasses))
	requireProgram(t, "java")
	kafka := &local.Kafka{Jars: jars, JVM: conformance.SmallJVM, ClusterID: "b2RyYWRlay1hZG9wdC0wMQ"}
	for i, controller := range controllers {
		addr := freeAddr(t)
		a.sasl = freeAddr(t)
		properties := append([]string{
			"log.dirs=" + t.TempDir() + "," + t.TempDir(),
			fmt.Sprintf("listeners=PLAINTEXT://%s,CONTROLLER://%s,SASL_PLAINTEXT://%s", addr, controller, a.sasl),
			fmt.Sprint("controlled.shutdown.enable=", i > 0), // the last node to stop has no quorum
		}, adoptionProperties...)
		var format []string
		if isDynamic {
			voters = nil
			properties = append(properties, "controller.quorum.bootstrap.servers="+strings.Join(controllers, ","))
			format = append(format, "--initial-controllers", strings.Join(initial, ","), "--release-version", "4.2")
		}
		s := newServer(t, int32(i+1), addr, controller, strings.Join(voters, ","), properties...)
		must(t, kafka.Format(t.Context(), s.Config, format...))
		k := &local.Node{Identity: s.Identity, Config: s.Config, Log: s.Log + ".kafka", Kafka: kafka}
		t.Cleanup(func() { must(t, k.Kill()) })
		a.nodes, a.kafka = append(a.nodes, s), append(a.kafka, k)
	}
	return a
}

// awaitOutput waits until a program has printed a text.
func (a *adoption) awaitOutput(p *program, text string) {
	a.t.Helper()
	awaitSuccess(a.t, adoptionTimeout, func() error {
		p.checkRunning()
		for _, s := range a.nodes {
			if strings.Contains(s.LogTail(), " ERROR ") {
				a.t.Fatalf("node %d has logged an error", s.id)
			}
		}
		if output := p.output("stdout"); !bytes.Contains(output, []byte(text)) {
			return fmt.Errorf("no %q in\n%s", text, tail(output))
		}
		return nil
	})
}

func (a *adoption) startKafka() {
	for _, k := range a.kafka {
		must(a.t, os.RemoveAll(k.Log))
		must(a.t, k.Start())
	}
	for _, k := range a.kafka {
		select {
		case <-k.Ready():
		case <-k.Exited():
			a.t.Fatal(k.Err())
		case <-time.After(adoptionTimeout):
			a.t.Fatalf("Kafka does not start:\n%s", k.LogTail())
		}
	}
}

func (a *adoption) logOf(n *local.Node) []byte {
	log, err := os.ReadFile(n.Log)
	must(a.t, err)
	return log
}

// stopKafka stops one node after the other, so that their logs and metadata logs have different ends.
func (a *adoption) stopKafka() {
	for _, i := range []int{2, 1, 0} {
		must(a.t, a.kafka[i].Signal(syscall.SIGTERM))
		a.awaitExit(a.kafka[i])
		a.expectNoLine(a.logOf(a.kafka[i]), `uncleanable|Encountered .* fault|Found a corrupted`)
	}
}

func (a *adoption) awaitExit(kafka *local.Node) {
	select {
	case <-kafka.Exited():
	case <-time.After(2 * awaitTimeout):
		a.t.Fatalf("Kafka does not exit:\n%s", kafka.LogTail())
	}
}

func (a *adoption) expectNoLine(log []byte, pattern string) {
	a.t.Helper()
	if line := regexp.MustCompile(`.*(` + pattern + `).*`).Find(log); line != nil {
		a.t.Errorf("a node has logged: %s", line)
	}
}

// expectKafkaToFail starts the wrong image on an adopted node.
func (a *adoption) expectKafkaToFail() {
	must(a.t, a.kafka[0].Start())
	a.awaitExit(a.kafka[0])
	if output := a.logOf(a.kafka[0]); !bytes.Contains(output, []byte("No FeatureLevelRecord")) {
		a.t.Fatalf("Kafka on an adopted node:\n%s", tail(output))
	}
}

func (a *adoption) adopt(want string, flags ...string) {
	a.t.Helper()
	for _, s := range a.nodes {
		args := append([]string{"adopt", "--config", s.Config}, flags...)
		output, err := exec.Command(s.Binary, args...).CombinedOutput()
		if err != nil || !bytes.Contains(output, []byte(want)) {
			a.t.Fatalf("adopt %v: %v\n%s", flags, err, output)
		}
	}
}

func (a *adoption) runOdradek(round int) {
	for _, s := range a.nodes {
		s.start()
	}
	for _, s := range a.nodes {
		must(a.t, s.AwaitReady(a.t.Context()))
	}
	a.round(round)
	for _, s := range a.nodes {
		s.stop()
		a.expectNoLine(a.logOf(s.Node), `ERROR|damaged`)
	}
}

// round lets the clients compare the cluster with that of the previous round, and add to it.
func (a *adoption) round(n int) {
	a.t.Helper()
	must(a.t, os.WriteFile(filepath.Join(a.rounds, fmt.Sprint(n)), nil, 0o644))
	a.awaitOutput(a.clients, fmt.Sprintf("round %d ok", n))
	a.t.Logf("%s", a.clients.output("stdout"))
}
