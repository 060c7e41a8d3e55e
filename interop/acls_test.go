//go:build interop

package interop

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"odradek/conformance"
	"odradek/node/config"
)

const adminLogin = `org.apache.kafka.common.security.plain.PlainLoginModule required ` +
	`username="admin" password="admin-secret"`

// aclProperties let nodes and clients log in with PLAIN. The nodes are the super user admin.
var aclProperties = []string{
	"authorizer.class.name=" + config.StandardAuthorizer, "super.users=User:admin",
	"listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
	"inter.broker.listener.name=PLAINTEXT", "sasl.enabled.mechanisms=PLAIN",
	"sasl.mechanism.inter.broker.protocol=PLAIN", "sasl.mechanism.controller.protocol=PLAIN",
	"listener.name.plaintext.plain.sasl.jaas.config=" + adminLogin +
		` user_admin="admin-secret" user_alice="alice-secret";`,
	"listener.name.controller.plain.sasl.jaas.config=" + adminLogin + ` user_admin="admin-secret";`,
	"group.initial.rebalance.delay.ms=0", "offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1",
}

// adminProperties returns the path of a file with the login of admin, and more properties.
func adminProperties(t *testing.T, more string) string {
	path := filepath.Join(t.TempDir(), "admin.properties")
	must(t, os.WriteFile(path, []byte("security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config="+
		adminLogin+";\n"+more), 0o600))
	return path
}

func (s *server) plainClient(user string, opts ...kgo.Opt) *kgo.Client {
	return s.client(append(opts, kgo.SASL(plain.Auth{User: user, Pass: user + "-secret"}.AsMechanism()))...)
}

func (s *server) createOrders(replicas int16) {
	_, err := kadm.NewClient(s.plainClient("admin")).CreateTopic(testContext(s.t), 1, replicas, nil, "orders")
	must(s.t, err)
}

func (s *server) kafkaACLs(args string) string {
	return tool(s.t, "", "AclCommand",
		append(strings.Fields(args), "--bootstrap-server", s.addr, "--command-config", adminProperties(s.t, ""))...)
}

func produceOrder(t *testing.T, cl *kgo.Client, topic string) error {
	return cl.ProduceSync(testContext(t), &kgo.Record{Topic: topic, Value: []byte("order")}).FirstErr()
}

func requireError(t *testing.T, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Fatalf("got %v, want %v", got, want)
	}
}

func TestKafkasACLToolGrantsAndRevokes(t *testing.T) {
	nodes := startCluster(t, 3, aclProperties...).nodes
	s := nodes[0]
	s.createOrders(3)
	requireError(t, produceOrder(t, s.plainClient("alice"), "orders"), kerr.TopicAuthorizationFailed)

	const grant = " --allow-principal User:alice --allow-host 127.0.0.0/8 --producer --consumer --topic ord " +
		"--group billing --transactional-id shop --resource-pattern-type prefixed"
	nodes[1].kafkaACLs("--add" + grant)
	checkOutput(t, nodes[2].kafkaACLs("--list --topic orders --resource-pattern-type match"),
		"name=ord, patternType=PREFIXED",
		"principal=User:alice, host=127.0.0.0/8, operation=WRITE, permissionType=ALLOW")
	producer := s.plainClient("alice", kgo.TransactionalID("shop-1"))
	must(t, producer.BeginTransaction())
	must(t, produceOrder(t, producer, "orders"))
	must(t, producer.EndTransaction(testContext(t), kgo.TryCommit))
	member := s.plainClient("alice", kgo.ConsumeTopics("orders"), kgo.ConsumerGroup("billing"),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	must(t, member.PollFetches(testContext(t)).Err())
	must(t, member.CommitUncommittedOffsets(testContext(t)))

	waiting := s.plainClient("alice", kgo.ConsumeTopics("orders"), kgo.FetchMaxWait(time.Hour))
	must(t, waiting.PollFetches(testContext(t)).Err())
	s.kafkaACLs("--remove --force" + grant)
	for {
		err := waiting.PollFetches(testContext(t)).Err()
		if errors.Is(err, kerr.TopicAuthorizationFailed) {
			break
		}
		must(t, err)
	}

	s.stop()
	checkOutput(t, dump(t, "--cluster-metadata-decoder",
		"--files", strings.Join(files(t, s, "__cluster_metadata-0", "*.log"), ",")),
		`"resourceType":2,"resourceName":"ord","patternType":4,"principal":"User:alice",`+
			`"host":"127.0.0.0/8","operation":4,"permissionType":3`,
		`"type":"REMOVE_ACCESS_CONTROL_ENTRY_RECORD"`)
}

// mirrorClasses returns a class path with MirrorMaker 2.
var mirrorClasses = sync.OnceValues(func() (string, error) {
	jars, err := conformance.FetchJars(context.Background(), "kafka-mirror-"+connectVersion,
		conformance.Artifact{Group: "org.apache.kafka", Name: "connect-runtime", Version: connectVersion},
		conformance.Artifact{Group: "org.apache.kafka", Name: "connect-mirror", Version: connectVersion},
		conformance.Artifact{Group: "org.slf4j", Name: "slf4j-simple", Version: "1.7.36"})
	return filepath.Join(jars, "*"), err
})

const mirrorProperties = `clusters=a,b
a.bootstrap.servers=%s
b.bootstrap.servers=%s
a->b.enabled=true
topics=orders
sync.topic.acls.interval.seconds=1
emit.heartbeats.enabled=false
emit.checkpoints.enabled=false
replication.factor=1
checkpoints.topic.replication.factor=1
heartbeats.topic.replication.factor=1
offset-syncs.topic.replication.factor=1
config.storage.replication.factor=1
offset.storage.replication.factor=1
status.storage.replication.factor=1
offset.storage.partitions=1
status.storage.partitions=1
b.plugin.discovery=service_load
`

// MirrorMaker 2 turns ALL on a topic into READ on its copy.
func TestMirrorMakerCopiesRecordsAndACLs(t *testing.T) {
	classes := requireInstalled(t, "MirrorMaker 2", mirrorClasses)
	source, target := serveWith(t, aclProperties...), serveWith(t, aclProperties...)
	source.createOrders(1)
	acl := kadm.NewACLs().Topics("orders").ResourcePatternType(kadm.ACLPatternLiteral).Operations(kadm.OpAll).
		Allow("User:alice").AllowHosts("*")
	_, err := kadm.NewClient(source.plainClient("admin")).CreateACLs(testContext(t), acl)
	must(t, err)
	must(t, produceOrder(t, source.plainClient("alice"), "orders"))

	mirror := startBackground(t, smallJava(t, classes, "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
		"org.apache.kafka.connect.mirror.MirrorMaker",
		adminProperties(t, fmt.Sprintf(mirrorProperties, source.addr, target.addr)))...)
	alice := target.plainClient("alice", kgo.ConsumeTopics("a.orders"), kgo.DisableIdempotentWrite())
	awaitSuccess(t, 4*awaitTimeout, func() error {
		mirror.checkRunning()
		fetches := alice.PollFetches(testContext(t))
		if records := fetches.Records(); len(records) != 1 || string(records[0].Value) != "order" {
			return fmt.Errorf("%d records in the copy: %w", len(records), fetches.Err())
		}
		return nil
	})
	requireError(t, produceOrder(t, alice, "a.orders"), kerr.TopicAuthorizationFailed)
}
