package config

import (
	"strings"
	"testing"
)

func TestALimitWithWhichAClusterHardlyWorksIsAWarning(t *testing.T) {
	for text, want := range map[string]string{
		"socket.request.max.bytes=1":     "line 1: socket.request.max.bytes=1 is very low",
		"sasl.server.max.receive.size=1": "set at least 1024",
		"message.max.bytes=0":            "message.max.bytes=0 is very low",
		"max.connections=2":              "max.connections=2 is very low",
		"max.connections.per.ip=1":       "max.connections.per.ip=1 is very low",
		"connections.max.idle.ms=101":    "connections.max.idle.ms=101 is very low",

		"socket.request.max.bytes=65536":                                           "",
		"connections.max.idle.ms=-1":                                               "",
		"max.connections.per.ip=0\nmax.connections.per.ip.overrides=127.0.0.1:100": "",
	} {
		_, warnings, err := parseAndLoad(t, text)
		got := ""
		for _, w := range warnings {
			got += w.String()
		}
		if err != nil || !strings.Contains(got, want) || (want == "" && got != "") {
			t.Errorf("%q: warnings %q, error %v; want %q", text, got, err, want)
		}
	}
}
