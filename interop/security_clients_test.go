//go:build interop

package interop

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// loginPrograms get the directory of the credentials, and arguments MECHANISM@ADDR. For each argument they
// produce a record to the topic "logins" and print "ok", or the error, on one line. With PLAIN they go on for 6 s,
// which is longer than a session.
var loginPrograms = map[string]func(t *testing.T, s secureServer, args []string) []byte{
	"java": func(t *testing.T, s secureServer, args []string) []byte {
		for _, m := range loginMechanisms {
			s.write(m+".properties", s.javaProperties(m)...)
		}
		java := smallJava(t, requireInstalled(t, "Kafka's jars", kafkaClasses), "-Dlog4j2.level=off",
			"-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls="+s.provider.URL+"/token", "java/Logins.java")
		return execute(t, nil, java[0], append(java[1:], args...)...)
	},
	"librdkafka":   pythonLogins("librdkafka"),
	"kafka-python": pythonLogins("kafka_python"),
	"kafkajs": func(t *testing.T, _ secureServer, args []string) []byte {
		t.Setenv("NODE_PATH", requireInstalled(t, "npm's kafkajs", nodeModules))
		return execute(t, nil, requireProgram(t, "node"), append([]string{"kafkajs/logins.js"}, args...)...)
	},
	"franz-go": func(t *testing.T, s secureServer, args []string) (out []byte) {
		for _, arg := range args[1:] {
			out = fmt.Appendln(out, franzLogin(t, s, arg))
		}
		return out
	},
}

func pythonLogins(library string) func(*testing.T, secureServer, []string) []byte {
	return func(t *testing.T, _ secureServer, args []string) []byte {
		return execute(t, nil, requireInstalled(t, library, python),
			append([]string{"python/logins.py", library}, args...)...)
	}
}

func franzLogin(t *testing.T, s secureServer, arg string) string {
	mechanism, addr, _ := strings.Cut(arg, "@")
	cl := s.client(append(s.franzOptions(mechanism, "alice"), kgo.SeedBrokers(addr), kgo.AllowAutoTopicCreation(),
		kgo.ProducerLinger(100*time.Millisecond))...)
	defer cl.Close()
	err := cl.Ping(testContext(t))
	for start := time.Now(); err == nil; {
		done := make(chan error)
		cl.Produce(testContext(t), &kgo.Record{Topic: "logins"}, func(_ *kgo.Record, err error) { done <- err })
		if err = <-done; err == nil && (mechanism != "PLAIN" || time.Since(start) > 6*time.Second) {
			return "ok"
		}
	}
	return err.Error()
}

func TestClientsLogInWithEachMechanismAndVerifyHostNames(t *testing.T) {
	for name, program := range loginPrograms {
		t.Run(name, func(t *testing.T) {
			s := serveSecurely(t, "listener.name.login.plain.connections.max.reauth.ms=5000")
			args := []string{s.dir, "SSL@" + s.mutualAddr}
			for _, m := range loginMechanisms[1:] {
				args = append(args, m+"@"+s.addr)
			}
			out := string(program(t, s, append(args, "SSL@"+s.wrongHostAddr)))
			refusal, ok := strings.CutPrefix(out, strings.Repeat("ok\n", len(loginMechanisms)))
			t.Log(out)
			if !ok || (!strings.Contains(refusal, "IP") && !strings.Contains(refusal, "certificate verify failed")) {
				t.Error("want ok for each mechanism, then an error about the certificate")
			}
			s.checkNotLogged("failed on listener LOGIN")
		})
	}
}

func TestKafkaConfigsManagesSCRAMUsers(t *testing.T) {
	s := serveSecurely(t)
	configs := func(args ...string) string {
		return tool(t, "", "ConfigCommand", append(args, "--bootstrap-server", s.addr,
			"--command-config", s.write("client.properties", s.javaProperties("SCRAM-SHA-512")...), "--entity-type",
			"users")...)
	}
	logIn := func(user string) error {
		return s.client(s.franzOptions("SCRAM-SHA-256", user)...).Ping(testContext(t))
	}
	configs("--alter", "--entity-name", "bob", "--add-config", "SCRAM-SHA-256=[iterations=8192,password=bob-secret]")
	configs("--alter", "--entity-name", "alice", "--delete-config", "SCRAM-SHA-256")
	checkOutput(t, configs("--describe"), "'bob' are SCRAM-SHA-256=iterations=8192",
		"'alice' are SCRAM-SHA-512=iterations=4096")
	for range 2 { // the user file does not bring back a deleted credential
		if added, deleted := logIn("bob"), logIn("alice"); added != nil || deleted == nil {
			t.Errorf("added user: %v, deleted user: %v", added, deleted)
		}
		s.kill9()
		s.startAndWait()
	}
	s.checkNotLogged()
}

func TestAlterConfigsReplacesACertificate(t *testing.T) {
	s := serveSecurely(t, "ssl.allow.san.changes=true")
	options := s.franzOptions("PLAIN", "alice")
	change := kadm.AlterConfig{Name: "listener.name.wrong.ssl.keystore.location", Value: new(s.path("node.pem"))}
	_, err := kadm.NewClient(s.client(options...)).AlterBrokerConfigs(testContext(t), []kadm.AlterConfig{change}, 1)
	must(t, err)
	awaitSuccess(t, awaitTimeout, func() error {
		return s.client(kgo.DialTLSConfig(s.tlsConfig()), kgo.SeedBrokers(s.wrongHostAddr)).Ping(testContext(t))
	})
}

func TestConnectWorksOverSASLSSL(t *testing.T) {
	s := serveSecurely(t)
	var properties []string
	for _, p := range s.javaProperties("SCRAM-SHA-512") {
		properties = append(properties, p, "producer."+p, "consumer."+p, "admin."+p)
	}
	startConnectWorker(t, s.addr, properties...).startFileCopy("lines").copyLine("encrypted")
	s.checkNotLogged("authentication failed")
}
