package config

import (
	"fmt"
	"strings"
	"testing"
)

func TestWarningsNameCapitalPrefixesButNoLinesOfKeys(t *testing.T) {
	settings, _ := Parse("listener.name.SSL.ssl.client.auth=required\nlistener.name.ssl.ssl.client.auth=required\n" +
		"listeners=PLAINTEXT://:1,SSL://:2\nMIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEH")
	_, warnings, err := Load(settings, nil)
	text := fmt.Sprint(warnings)
	if err != nil || len(warnings) != 2 || !strings.Contains(text, "lower case") || strings.Contains(text, "MIGH") {
		t.Errorf("%s, %v", text, err)
	}
}
