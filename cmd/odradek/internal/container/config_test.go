package container

import (
	"io/fs"
	"maps"
	"strings"
	"testing"
)

// files are contents by path.
type files map[string]string

func (f files) read(path string) ([]byte, error) {
	text, ok := f[path]
	if !ok {
		return nil, &fs.PathError{Op: "open", Path: path, Err: fs.ErrNotExist}
	}
	return []byte(text), nil
}

var exampleFiles = files{
	DefaultFile: "process.roles=broker", secretsDir + "/store": "", secretsDir + "/password": "s3cret\n",
}

const withTLS = "KAFKA_ADVERTISED_LISTENERS=SASL_SSL://a:1 "

func TestVariablesSetProperties(t *testing.T) {
	for _, x := range []struct{ environment, key, want string }{
		{"", "log.dirs", "/var/lib/kafka/data"},
		{"KAFKA_NODE_ID=2", "log.dirs", "/var/lib/kafka/data"},
		{"KAFKA_LOG_DIR=/a", "log.dirs", ""},
		{"CLUSTER_ID=", "cluster.id", "5L6g3nShT-eMCtK--X86sw"},
		{"CLUSTER_ID=a KAFKA_CLUSTER_ID=b", "cluster.id", "a"},
		{"KAFKA_NODE_ID=2 KAFKA_NODE_ID=3", "node.id", "3"},

		{"KAFKA_NUM_PARTITIONS=3", "advertised.listeners", "PLAINTEXT://localhost:9092"},
		{"KAFKA_LISTENERS=A://:1", "advertised.listeners", ""},
		{"KAFKA_ADVERTISED_LISTENERS=A://a:1,B://[::1]:2,C://:3", "listeners",
			"A://0.0.0.0:1,B://0.0.0.0:2,C://0.0.0.0:3"},

		{"", "odradek.http.address", ":9404"},
		{"KAFKA_ODRADEK_HTTP_ADDRESS=", "odradek.http.address", ""},
		{"KAFKA_OPTS=-javaagent:/jmx_prometheus_javaagent.jar=7071:/kafka.yml", "odradek.http.address", ":7071"},
		{"EXTRA_ARGS=-javaagent:/jmx.jar=127.0.0.1:7071:/kafka.yaml", "odradek.http.address", "127.0.0.1:7071"},
		{"KAFKA_OPTS=-javaagent:/jolokia.jar=port=8778", "odradek.http.address", ":9404"},
		{"KAFKA_LOG4J_ROOT_LOGLEVEL=WARN", "odradek.log.level", "WARN"},
		{"KAFKA_LOG4J_LOGGERS=a=INFO,b=OFF,c=LOUD,d,", "odradek.loggers", "a=INFO,b=OFF"},

		{"KAFKA_CFG_NODE_ID=2", "node.id", "2"},
		{"KAFKA_CFG_BROKER_RACK=a KAFKA_BROKER_RACK=b", "broker.rack", "b"},
		{"KAFKA_KRAFT_CLUSTER_ID=a", "cluster.id", "a"},

		{withTLS + "KAFKA_SSL_KEYSTORE_FILENAME=store", "ssl.keystore.location", "/etc/kafka/secrets/store"},
		{withTLS + "KAFKA_SSL_KEYSTORE_FILENAME=store", "ssl.keystore.filename", ""},
		{withTLS + "KAFKA_SSL_KEYSTORE_CREDENTIALS=password", "ssl.keystore.password", "s3cret"},
		{withTLS + "KAFKA_SSL_KEY_CREDENTIALS=password", "ssl.key.password", "s3cret"},
		{withTLS + "KAFKA_SSL_TRUSTSTORE_FILENAME=store", "ssl.truststore.location", ""},
		{withTLS + "KAFKA_SSL_TRUSTSTORE_FILENAME=store KAFKA_SSL_CLIENT_AUTH=required", "ssl.truststore.location",
			"/etc/kafka/secrets/store"},
		{withTLS + "KAFKA_SSL_TRUSTSTORE_CREDENTIALS=password KAFKA_SSL_CLIENT_AUTH=requested",
			"ssl.truststore.password", "s3cret"},
		{"KAFKA_SSL_KEYSTORE_FILENAME=missing", "ssl.keystore.location", ""},
	} {
		c, err := Configure(strings.Fields(x.environment), exampleFiles.read)
		must(t, err)
		if got := c.values()[x.key]; got != x.want {
			t.Errorf("%s: %s is %q, want %q", x.environment, x.key, got, x.want)
		}
	}
}

func TestErrorsNameTheVariableAndNoPassword(t *testing.T) {
	for environment, want := range map[string]string{
		withTLS + "KAFKA_PROCESS_ROLES=controller":                             "KAFKA_ADVERTISED_LISTENERS",
		withTLS + "KAFKA_SSL_KEYSTORE_FILENAME=missing":                        "/etc/kafka/secrets/missing",
		withTLS + "KAFKA_SSL_KEY_CREDENTIALS=s3cret":                           "KAFKA_SSL_KEY_CREDENTIALS",
		`KAFKA_SSL_KEY_PASSWORD=\us3cret`:                                      "KAFKA_SSL_KEY_PASSWORD",
		"KAFKA_NODE_ID=1 KAFKA_CLIENT_USERS=a,b KAFKA_CLIENT_PASSWORDS=s3cret": "one password for each",
		"KAFKA_CLIENT_PASSWORDS_FILE=s3cret":                                   "KAFKA_CLIENT_PASSWORDS_FILE",
		"KAFKA_ZOOKEEPER_CONNECT=zookeeper:2181":                               "KAFKA_PROCESS_ROLES",
	} {
		_, err := Configure(strings.Fields(environment), exampleFiles.read)
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "s3c") {
			t.Errorf("%s: got %v, want an error with %s", environment, err, want)
		}
	}
}

func TestWarningsNameTheAlternative(t *testing.T) {
	for variable, want := range map[string]string{
		"KAFKA_CFG_NODE_ID=1":               "official name is KAFKA_NODE_ID",
		"KAFKA_LOG4J_ROOT_LOGLEVEL=WARNING": "INFO, WARN,",
		"KAFKA_INTER_BROKER_USER=a":         "set KAFKA_INTER_BROKER_PASSWORD",
		"KAFKA_CLIENT_PASSWORDS=a":          "no listener uses SASL",
		"KAFKA_JMX_PORT=9101":               "/metrics",
		"STORAGE_FORMAT_ARGS=--standalone":  "format the volume once",
	} {
		c, err := Configure([]string{variable, "KAFKA_BROKER_RACK=a"}, exampleFiles.read)
		must(t, err)
		if len(c.Warnings) != 1 || !strings.Contains(c.Warnings[0], want) {
			t.Errorf("%s: got %q, want a warning with %q", variable, c.Warnings, want)
		}
	}
}

func FuzzTextHasTheEffectiveProperties(f *testing.F) {
	f.Add(`KAFKA_A=\ b\\\n\`, `\#a\ \=\:=\t=`)
	f.Fuzz(func(t *testing.T, variable, mounted string) {
		c, err := Configure([]string{variable}, files{MountedFile: mounted}.read)
		if err == nil && !maps.Equal(parse(t, c.Text()), c.values()) {
			t.Errorf("%q is written as %q", c.values(), c.Text())
		}
	})
}
