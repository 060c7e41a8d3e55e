package config

import (
	"fmt"
	"strings"
	"testing"
)

func TestWarningsNameCapitalPrefixesButNoLinesOfKeys(t *testing.T) {
	settings, _ := Parse("listener.name.A.ssl.client.auth=required\nlistener.name.a.ssl.client.auth=required\nMIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEH")
	_, warnings, err := Load(settings, nil)
	if text := fmt.Sprint(warnings); err != nil || len(warnings) != 2 || !strings.Contains(text, "lower case") || strings.Contains(text, "MIGH") {
		t.Errorf("%s, %v", text, err)
	}
}
