package main

import (
	"fmt"
	"net"
	"os"
	"strings"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/host"
	"odradek/node/host/endpoint"
	"odradek/node/host/logs"
)

// nodeLog is the log of the node that this process runs.
var nodeLog = logs.New(os.Stderr)

// logLine writes a message of the root logger.
func logLine(level env.Level, text string) { nodeLog.Write(env.Log{Level: level, Text: text}) }

// setLogLevels applies the levels of a configuration.
func setLogLevels(settings *config.Broker) {
	levels, unknown := settings.LogLevels()
	nodeLog.SetLevels(levels)
	if len(unknown) > 0 {
		logLine(env.Warn, fmt.Sprintf("odradek.loggers: ignored %s. The loggers are %s",
			strings.Join(unknown, ", "), strings.Join(env.LoggerNames, ", ")))
	}
}

// serveHTTP starts the server for metrics and health checks, if the configuration has an address for it. stop
// closes it.
func serveHTTP(settings *config.Broker, node *host.Monitor) (stop func() error, err error) {
	addr := settings.Text(config.OdradekHTTPAddress)
	if addr == "" {
		return func() error { return nil }, nil
	}
	ln, err := net.Listen("tcp", addr)
	if err != nil {
		return nil, fmt.Errorf("odradek.http.address must be HOST:PORT or :PORT with a free port: %w", err)
	}
	logLine(env.Info, fmt.Sprintf("serving /metrics, /healthz and /readyz at http://%v", ln.Addr()))
	return endpoint.Serve(ln, node), nil
}
