package main

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/pprof"
	"runtime/metrics"
	"time"

	"odradek/node/host"
	"odradek/node/host/endpoint"
)

// serveDebug starts an HTTP server for profiling, if addr is not empty:
//
//	/debug/pprof/  profiles for `go tool pprof`
//	/debug/cost    runtime metrics since the start of the process, as a JSON object
//	/debug/steps   the longest step in milliseconds for each type of request, as a JSON object
//	/debug/certs   subject and expiry date of the certificate of each listener, as a JSON object
//
// stop closes it.
func serveDebug(addr string, cfg host.Config) (stop func() error, err error) {
	if addr == "" {
		return func() error { return nil }, nil
	}
	ln, err := net.Listen("tcp", addr)
	if err != nil {
		return nil, fmt.Errorf("debug: %w", err)
	}
	mux := http.NewServeMux()
	mux.HandleFunc("/debug/pprof/", pprof.Index)
	mux.HandleFunc("/debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("/debug/pprof/trace", pprof.Trace)
	mux.HandleFunc("/debug/cost", func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode(readRuntimeMetrics()) // the client notices a truncated object
	})
	mux.HandleFunc("/debug/steps", func(w http.ResponseWriter, _ *http.Request) {
		all := map[string]float64{}
		for name, d := range cfg.StepTimes.Longest() {
			all[name] = float64(d) / float64(time.Millisecond)
		}
		_ = json.NewEncoder(w).Encode(all)
	})
	mux.HandleFunc("/debug/certs", func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode(cfg.Security.Expiries())
	})
	return endpoint.ServeHandler(ln, mux), nil
}

// runtimeMetrics maps the names in /debug/cost to metrics of package runtime/metrics.
var runtimeMetrics = map[string]string{
	"allocations":     "/gc/heap/allocs:objects",
	"allocated_bytes": "/gc/heap/allocs:bytes",
	"live_bytes":      "/gc/heap/live:bytes",
	"collections":     "/gc/cycles/total:gc-cycles",
	"goroutines":      "/sched/goroutines:goroutines",
}

func readRuntimeMetrics() map[string]uint64 {
	all := map[string]uint64{}
	for name, metric := range runtimeMetrics {
		sample := []metrics.Sample{{Name: metric}}
		metrics.Read(sample)
		all[name] = sample[0].Value.Uint64()
	}
	return all
}
