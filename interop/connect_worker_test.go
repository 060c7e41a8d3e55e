//go:build interop

package interop

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"odradek/conformance"
)

// connectVersion is older than conformance.KafkaVersion, for which Maven has no connect-file.
const connectVersion = "4.3.0"

// connectClasses returns a class path with Kafka Connect and its file connectors.
var connectClasses = sync.OnceValues(func() (string, error) {
	jars, err := conformance.FetchJars(context.Background(), "kafka-connect-"+connectVersion,
		conformance.Artifact{Group: "org.apache.kafka", Name: "connect-runtime", Version: connectVersion},
		conformance.Artifact{Group: "org.apache.kafka", Name: "connect-file", Version: connectVersion},
		conformance.Artifact{Group: "org.slf4j", Name: "slf4j-simple", Version: "1.7.36"})
	return filepath.Join(jars, "*"), err
})

const workerProperties = `group.id=connect
config.storage.topic=connect-configs
offset.storage.topic=connect-offsets
status.storage.topic=connect-status
config.storage.replication.factor=1
offset.storage.replication.factor=1
status.storage.replication.factor=1
offset.storage.partitions=1
status.storage.partitions=1
offset.flush.interval.ms=200
key.converter=org.apache.kafka.connect.storage.StringConverter
value.converter=org.apache.kafka.connect.storage.StringConverter
plugin.discovery=service_load
`

// connectWorker is a Kafka Connect worker in distributed mode.
type connectWorker struct {
	*program
	url string // of its REST interface
}

// startConnectWorker starts a worker and waits until it has joined its group. The properties, of the
// form key=value, are added to workerProperties.
func startConnectWorker(t *testing.T, brokers string, properties ...string) *connectWorker {
	t.Helper()
	classes := requireInstalled(t, "Kafka Connect", connectClasses)
	w := &connectWorker{url: "http://" + freeAddr(t)}
	config := filepath.Join(t.TempDir(), "worker.properties")
	text := fmt.Appendf(nil, "%sbootstrap.servers=%s\nlisteners=%s\n%s\n",
		workerProperties, brokers, w.url, strings.Join(properties, "\n"))
	must(t, os.WriteFile(config, text, 0o600))
	w.program = startBackground(t, smallJava(t, classes, "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
		"org.apache.kafka.connect.cli.ConnectDistributed", config)...)
	w.call(http.MethodGet, "/health", nil)
	return w
}

// call sends a request with a JSON body (nil: none) and returns the response. It repeats the request
// until it succeeds, because a worker refuses requests while it starts or rebalances.
func (w *connectWorker) call(method, path string, body map[string]string) (response string) {
	w.t.Helper()
	var text []byte
	if body != nil {
		text, _ = json.Marshal(body) // cannot fail for strings
	}
	awaitSuccess(w.t, 2*awaitTimeout, func() (err error) {
		w.checkRunning()
		response, err = w.callOnce(method, path, text)
		return err
	})
	return response
}

func (w *connectWorker) callOnce(method, path string, body []byte) (string, error) {
	req, err := http.NewRequestWithContext(testContext(w.t), method, w.url+path, bytes.NewReader(body))
	must(w.t, err)
	req.Header.Set("Content-Type", "application/json")
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if resp.StatusCode >= http.StatusMultipleChoices {
		return "", fmt.Errorf("%s %s: %s: %s", method, path, resp.Status, text)
	}
	return string(text), err
}

// configure creates a connector, or replaces its configuration.
func (w *connectWorker) configure(name string, config map[string]string) {
	w.t.Helper()
	w.call(http.MethodPut, "/connectors/"+name+"/config", config)
}

// fileCopy is a pair of connectors that copy the lines of a file through a topic to another file.
type fileCopy struct {
	t        *testing.T
	from, to string
	written  string
}

// startFileCopy creates the connectors "source" and "sink". The sink's group is "connect-sink".
func (w *connectWorker) startFileCopy(topic string) *fileCopy {
	w.t.Helper()
	dir := w.t.TempDir()
	c := &fileCopy{t: w.t, from: filepath.Join(dir, "from"), to: filepath.Join(dir, "to")}
	must(w.t, os.WriteFile(c.from, nil, 0o644))
	w.configure("source", map[string]string{"connector.class": "FileStreamSource", "file": c.from, "topic": topic})
	w.configure("sink", map[string]string{"connector.class": "FileStreamSink", "file": c.to, "topics": topic})
	return c
}

// copyLine appends a line to the first file, and waits until the second one is equal to it.
func (c *fileCopy) copyLine(line string) {
	c.t.Helper()
	file, err := os.OpenFile(c.from, os.O_WRONLY|os.O_APPEND, 0)
	must(c.t, err)
	_, err = fmt.Fprintln(file, line)
	must(c.t, err)
	must(c.t, file.Close())
	c.written += line + "\n"
	awaitSuccess(c.t, awaitTimeout, func() error {
		copied, err := os.ReadFile(c.to)
		if err == nil && string(copied) != c.written {
			return fmt.Errorf("the sink has written %q, want %q", copied, c.written)
		}
		return err
	})
}
