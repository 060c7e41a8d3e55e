package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
)

// The simulator has no sockets, so sim/extremes does not cover their settings.
func TestExtremeSettingsOfConnections(t *testing.T) {
	if testing.Short() {
		t.Skip("starts many nodes")
	}
	refusesClients := []string{"socket.request.max.bytes=1", "max.connections=1", "max.connections.per.ip=1"}
	for _, k := range config.BrokerKeys() {
		isOfSockets := strings.Contains(k.Name, "socket") || strings.Contains(k.Name, "connection") ||
			strings.HasPrefix(k.Name, "queued.")
		if !isOfSockets || !k.Is(config.Supported) || (k.Type != kmsg.ConfigTypeInt && k.Type != kmsg.ConfigTypeLong) {
			continue
		}
		for _, n := range []string{"-9223372036854775808", "-1", "0", "1", "2147483647", "9223372036854775807"} {
			setting := k.Name + "=" + n
			if _, _, err := config.Load(nil, []config.Setting{{Key: k.Name, Value: n}}); err != nil {
				continue
			}
			t.Run(setting, func(t *testing.T) {
				at := odradekCLI(startNode(t, setting))
				if slices.Contains(refusesClients, setting) {
					return
				}
				at.mustRun(t, "", "topic", "create", "t")
				at.mustRun(t, "a\n", "produce", "t")
				if got := at.mustRun(t, "", "consume", "t", "-o", "-1", "-e"); got != "a\n" {
					t.Errorf("consumed %q", got)
				}
			})
		}
	}
}
