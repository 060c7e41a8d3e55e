package endpoint

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"

	"odradek/node/metrics"
)

// largeNode has more metrics than fit into the buffers of a socket.
type largeNode struct{ Node }

func (largeNode) Metrics(context.Context) (all metrics.Samples, _ error) {
	all.AddFloat(metrics.Throttles, 1, strings.Repeat("x", 8<<20))
	return all, nil
}

func TestClientsThatNeverReadDoNotBlockOtherScrapes(t *testing.T) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	stop := Serve(ln, largeNode{})
	t.Cleanup(func() { _ = stop() })
	for range 6 {
		c, err := net.Dial("tcp", ln.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = c.Close() })
		fmt.Fprint(c, "GET /metrics HTTP/1.1\r\nHost: node\r\n\r\n")
		if _, err := c.Read(make([]byte, 1)); err != nil { // the response has begun
			t.Fatal(err)
		}
	}
	resp, err := http.Get("http://" + ln.Addr().String() + "/metrics")
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if n, err := io.Copy(io.Discard, resp.Body); err != nil || resp.StatusCode != http.StatusOK || n < 8<<20 {
		t.Errorf("%s, %d bytes, error %v", resp.Status, n, err)
	}
}
