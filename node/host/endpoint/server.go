package endpoint

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"

	"odradek/node/metrics"
)

// Node is the node on which the server reports. host.Monitor implements it.
type Node interface {
	Healthy() error
	Ready(context.Context) error
	Metrics(context.Context) (metrics.Samples, error)
}

const (
	nodeTimeout   = 8 * time.Second // less than Prometheus waits by default, so that it gets the reason
	clientTimeout = time.Minute     // to send a request, or to read a response
	maxConns      = 32              // half of the descriptors that are not for files or Kafka's protocol
)

// Serve starts the server on a listener. stop closes both.
func Serve(ln net.Listener, node Node) (stop func() error) {
	mux := http.NewServeMux()
	mux.Handle("GET /healthz", check(func(context.Context) error { return node.Healthy() }))
	mux.Handle("GET /readyz", check(node.Ready))
	mux.Handle("GET /metrics", withoutBody(metricsHandler(node)))
	return ServeHandler(ln, mux)
}

// ServeHandler is Serve for other paths, with the same limits for clients.
func ServeHandler(ln net.Listener, handler http.Handler) (stop func() error) {
	server := &http.Server{
		Handler: handler, ReadTimeout: clientTimeout, WriteTimeout: clientTimeout, MaxHeaderBytes: 16 << 10,
		ConnState: new(connLimit).update, ErrorLog: log.New(io.Discard, "", 0),
	}
	exited := make(chan error, 1)
	go func() { exited <- server.Serve(ln) }()
	return func() error {
		err := server.Close()
		if end := <-exited; !errors.Is(end, http.ErrServerClosed) {
			err = errors.Join(err, end)
		}
		return err
	}
}

// withoutBody refuses requests that have a body. The server would wait for it while the handler writes its response,
// and so let an idle client use up one of maxUnread.
func withoutBody(next http.Handler) http.HandlerFunc {
	return func(w http.ResponseWriter, req *http.Request) {
		if req.ContentLength != 0 {
			w.Header().Set("Connection", "close")
			http.Error(w, "the request must not have a body", http.StatusBadRequest)
			return
		}
		next.ServeHTTP(w, req)
	}
}

// check returns the handler of a health check.
func check(run func(context.Context) error) http.HandlerFunc {
	return func(w http.ResponseWriter, req *http.Request) {
		ctx, cancel := context.WithTimeout(req.Context(), nodeTimeout)
		defer cancel()
		if err := run(ctx); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		fmt.Fprintln(w, "ok")
	}
}

// connLimit closes the least recently used connection if there are more than maxConns. If new ones had to wait
// instead, idle clients could make a liveness probe fail.
type connLimit struct {
	mu    sync.Mutex
	conns []net.Conn // least recently used first
}

func (l *connLimit) update(c net.Conn, state http.ConnState) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.conns = slices.DeleteFunc(l.conns, func(other net.Conn) bool { return other == c })
	if state != http.StateClosed {
		l.conns = append(l.conns, c)
	}
	if len(l.conns) > maxConns {
		_ = l.conns[0].Close() // it may be closed already
		l.conns = l.conns[1:]
	}
}
