package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestMetricsAndHealthAreServedBesideIdleConnections(t *testing.T) {
	addr := freeAddr(t)
	odradekCLI(startNode(t, "odradek.http.address="+addr)).mustRun(t, "", "topic", "create", "t", "--partitions", "3")
	for range 100 {
		idle, err := net.Dial("tcp", addr)
		if err != nil {
			t.Fatal(err)
		}
		defer idle.Close()
	}
	for range 8 { // requests whose body never arrives
		c, err := net.Dial("tcp", addr)
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		fmt.Fprint(c, "GET /metrics HTTP/1.1\r\nHost: x\r\nContent-Length: 10\r\n\r\n")
		if resp, err := http.ReadResponse(bufio.NewReader(c), nil); err != nil ||
			resp.StatusCode != http.StatusBadRequest {
			t.Fatalf("a request with a body: %v, %v", resp, err)
		}
	}
	for path, want := range map[string]string{
		"/healthz": "ok\n", "/readyz": "ok\n", "/metrics": "\nkafka_topic_partitions{topic=\"t\"} 3\n",
	} {
		resp, err := http.Get("http://" + addr + path)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		if body, err := io.ReadAll(resp.Body); err != nil || resp.StatusCode != http.StatusOK ||
			!strings.Contains(string(body), want) {
			t.Errorf("%s: %s, %v\n%s", path, resp.Status, err, body)
		}
	}
}

func expectJSONLines(t *testing.T, log string) {
	t.Helper()
	for line := range strings.Lines(log) {
		var fields map[string]string
		if err := json.Unmarshal([]byte(line), &fields); err != nil || fields["message"] == "" {
			t.Errorf("%v: %s", err, line)
		}
	}
}

func TestAFailedStartIsLoggedInJSON(t *testing.T) {
	out, err := command("serve", "--data", t.TempDir(), "--log-format", "json", "--override", "no.such=1", "--override",
		"odradek.http.address=9404").CombinedOutput()
	expectJSONLines(t, string(out))
	if err == nil || !strings.Contains(string(out), "odradek.http.address must be") {
		t.Errorf("%v: %s", err, out)
	}
}

func TestTheLogOfRequestsIsTurnedOnAtRunTime(t *testing.T) {
	node := startNodeWith(t, "--log-format", "json", "--override", "odradek.log.level=warn")
	client, err := kgo.NewClient(kgo.SeedBrokers(node.Addr))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	if _, err := client.Request(t.Context(),
		&kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{{
			ResourceType: kmsg.ConfigResourceTypeBrokerLogger, ResourceName: "1",
			Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{
				{Name: "kafka.request.logger", Value: new("DEBUG")},
			},
		}}}); err != nil {
		t.Fatal(err)
	}
	if err := node.Stop(); err != nil { // so that its log is complete
		t.Fatal(err)
	}
	log, err := os.ReadFile(node.Log)
	seen := string(log)
	const want = `"level":"DEBUG","logger":"kafka.request.logger","message":"IncrementalAlterConfigs v1`
	if !strings.Contains(seen, want) {
		t.Errorf("the request is not in the log (%v):\n%s", err, seen)
	}
	expectJSONLines(t, seen)
	if strings.Contains(seen, "active controller") || strings.Contains(seen, "ApiVersions") {
		t.Errorf("the log has messages below their level:\n%s", seen)
	}
}
