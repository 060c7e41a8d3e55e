//go:build interop

package interop

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/internal/testpki"
)

// shortSessions makes all connections log in again during a test.
const shortSessions = "connections.max.reauth.ms=5000"

// Node 1 is a controller, 2 has both roles, and 3 is a broker. The authorizer refuses wrong principals.
func TestNodesAuthenticateWithEachMechanism(t *testing.T) {
	for _, mechanism := range loginMechanisms {
		t.Run(mechanism, func(t *testing.T) {
			files, protocol := newCredentials(t), "SASL_SSL"
			if mechanism == mutualTLS {
				protocol = "SSL"
			}
			controllers := []string{freeAddr(t), freeAddr(t)}
			c := &cluster{t: t, options: files.franzOptions(mechanism, "alice")}
			for i, roles := range []string{"controller", "broker,controller", "broker"} {
				s := newServer(t, int32(i+1), freeAddr(t), "", "1@"+controllers[0]+",2@"+controllers[1], shortSessions)
				var withLogin []string // the node warns of a login module that it does not use
				if mechanism != mutualTLS {
					withLogin = append(withLogin, "CONTROLLER")
				}
				if mechanism != mutualTLS && roles != "controller" {
					withLogin = append(withLogin, "BROKER")
				}
				files.secure(s, withLogin...)
				listeners := strings.NewReplacer("broker", "BROKER://"+s.addr,
					"controller", "CONTROLLER://"+controllers[i%2]).Replace(roles)
				s.addProperties("process.roles="+roles, "listeners="+listeners, "inter.broker.listener.name=BROKER",
					"listener.security.protocol.map=BROKER:"+protocol+",CONTROLLER:"+protocol,
					"sasl.mechanism.inter.broker.protocol="+mechanism, "sasl.mechanism.controller.protocol="+mechanism)
				s.addProperties("authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
					"super.users=User:node;User:alice")
				c.nodes = append(c.nodes, s)
			}
			c.each((*server).start, (*server).awaitReady)
			c.options = append(c.options, kgo.SeedBrokers(c.addrs()[1:]...))
			c.admin = kadm.NewClient(c.client())
			c.create("kept", 2, 2, 2, 3)
			load := c.startLoad("kept")
			for start := time.Now(); time.Since(start) < 6*time.Second; {
				load.awaitAckedRecords(50)
			}
			load.finish()
			c.each(func(s *server) { s.checkNotLogged("authentication failed", "cannot log in") }, (*server).kill9)
		})
	}
}

// each carries out one step on all nodes, then the next.
func (c *cluster) each(steps ...func(*server)) {
	for _, step := range steps {
		for _, s := range c.nodes {
			step(s)
		}
	}
}

// migration is a cluster under load that follows the procedures of docs/operate/security.md.
type migration struct {
	*cluster
	files     *credentials
	nextCA    testpki.Identity
	load      *clusterLoad
	isDynamic bool // the quorum
}

func TestAClusterIsSecuredUnderLoad(t *testing.T) {
	m := &migration{files: newCredentials(t), nextCA: testpki.NewCA("next")}
	plainControllers := []string{freeAddr(t), freeAddr(t), freeAddr(t)}
	m.cluster = startClusterAt(t, []string{freeAddr(t), freeAddr(t), freeAddr(t)}, plainControllers, nil,
		[]string{shortSessions})
	m.startClients("plain")
	m.moveToSASLSSL(plainControllers)
	m.replaceCA()
	m.replaceUser()
	m.each((*server).kill9, (*server).start, (*server).awaitReady)
	m.load.awaitAckedRecords(50)
	m.load.finish()
	m.each(func(s *server) { s.checkNotLogged("authentication failed", "cannot reload") })
}

func TestADynamicQuorumOfKafkaStorageIsSecuredUnderLoad(t *testing.T) {
	nodes, controllers := newDynamicNodes(t, 3, 3)
	m := &migration{
		cluster: &cluster{t: t, nodes: nodes}, files: newCredentials(t), nextCA: testpki.NewCA("next"), isDynamic: true,
	}
	java := smallJava(t, requireInstalled(t, "Kafka's jars", kafkaClasses), "kafka.tools.StorageTool", "format",
		"--standalone", "-t", "b2RyYWRlay1vcmFjbGUtMQ",
		"-c", nodes[0].Config, "--add-scram", scramUser("SCRAM-SHA-512", "node"),
		"--add-scram", scramUser("SCRAM-SHA-256", "alice"))
	execute(t, nil, java[0], java[1:]...)
	m.each((*server).start, (*server).awaitReady)
	for i, s := range nodes[1:] {
		s.setVoterListeners("CONTROLLER://" + controllers[i+1])
	}
	m.startClients("plain")
	m.moveToSASLSSL(controllers)
	m.load.finish()
	m.each((*server).kill9)
}

// setVoterListeners makes a node a voter with these listeners, separated by commas.
func (s *server) setVoterListeners(listeners string) {
	path, err := buildBinary()
	must(s.t, err)
	execute(s.t, nil, path, "cluster", "add-voter", fmt.Sprint(s.id), "-b", s.addr, "--listener", listeners,
		"--request-timeout", "30s")
}

func (m *migration) startClients(topic string) {
	m.admin = kadm.NewClient(m.client())
	m.create(topic, 3, 2, 1, 2, 3)
	m.load = m.startLoad(topic)
}

// roll restarts one node after the other with a changed configuration.
func (m *migration) roll(change func(*server)) {
	for _, s := range m.nodes {
		s.stop()
		m.load.awaitAckedRecords(50)
		change(s)
		s.startAndWait()
		m.awaitPartitions("full ISR", func(all []kadm.PartitionDetail) bool {
			return !slices.ContainsFunc(all, func(p kadm.PartitionDetail) bool { return len(p.ISR) < len(m.nodes) })
		}, m.load.topic)
	}
}

func (m *migration) moveToSASLSSL(plainControllers []string) {
	var addrs, controllers, voters, listeners []string
	m.roll(func(s *server) {
		addr, controller := freeAddr(m.t), freeAddr(m.t)
		addrs, voters = append(addrs, addr), append(voters, fmt.Sprintf("%d@%s", s.id, controller))
		controllers = append(controllers, controller)
		listeners = append(listeners, "listeners=SECURE://"+addr+",QUORUM://"+controller)
		m.files.secure(s, "SECURE", "QUORUM")
		s.addProperties(listeners[s.id-1]+",PLAINTEXT://"+s.addr+",CONTROLLER://"+plainControllers[s.id-1],
			"controller.listener.names=CONTROLLER,QUORUM",
			"listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SECURE:SASL_SSL,QUORUM:SASL_SSL")
	})
	quorum := "controller.quorum.voters=" + strings.Join(voters, ",")
	if m.isDynamic {
		quorum = "controller.quorum.bootstrap.servers=" + strings.Join(controllers, ",")
		m.each(func(s *server) {
			s.setVoterListeners("CONTROLLER://" + plainControllers[s.id-1] + ",QUORUM://" + controllers[s.id-1])
		})
	}
	m.roll(func(s *server) {
		s.addProperties("inter.broker.listener.name=SECURE", "controller.listener.names=QUORUM,CONTROLLER", quorum)
	})
	m.load.finish()
	m.options = append(m.files.franzOptions("SCRAM-SHA-256", "alice"), kgo.SeedBrokers(addrs...),
		kgo.DialTLSConfig(m.files.tlsConfig(m.nextCA)))
	m.startClients("secure")
	m.roll(func(s *server) { s.addProperties(listeners[s.id-1], "controller.listener.names=QUORUM") })
}

// replaceCA restarts no node. The next roll shows that the running ones have the new certificates.
func (m *migration) replaceCA() {
	for step, file := range [][]string{
		{"ca.pem", m.files.ca.CertificatePEM(), m.nextCA.CertificatePEM()},
		{"node.pem", m.nextCA.Issue("node").PEM()},
		{"ca.pem", m.nextCA.CertificatePEM()},
	} {
		m.files.write(file[0], file[1:]...)
		awaitSuccess(m.t, awaitTimeout, func() error {
			if slices.ContainsFunc(m.nodes, func(s *server) bool {
				return s.countLogged("reloaded the certificates") < 2*(step+1)
			}) {
				return errors.New("not all listeners have reloaded " + file[0])
			}
			return nil
		})
	}
}

func (m *migration) replaceUser() {
	alter := func(deletions []kadm.DeleteSCRAM, upsertions ...kadm.UpsertSCRAM) {
		results, err := m.admin.AlterUserSCRAMs(testContext(m.t), deletions, upsertions)
		must(m.t, errors.Join(err, results.Error()))
	}
	alter(nil, kadm.UpsertSCRAM{User: "node2", Password: "node2-secret", Mechanism: kadm.ScramSha512, Iterations: 4096})
	m.files.write("users", scramUser("SCRAM-SHA-512", "node"), scramUser("SCRAM-SHA-512", "node2"))
	m.roll(func(s *server) { s.setLogin("node2", "node2-secret", "SECURE", "QUORUM") })
	alter([]kadm.DeleteSCRAM{{User: "node", Mechanism: kadm.ScramSha512}})
	m.files.write("users")
}
