package main

import (
	"strings"
	"testing"
)

func TestGroupCommandsWaitForTheFirstCoordinator(t *testing.T) {
	for line, want := range map[string]string{
		"group describe g":       "GROUP_ID_NOT_FOUND",
		"transaction describe x": "TRANSACTIONAL_ID_NOT_FOUND",
		"group delete g":         "GROUP_ID_NOT_FOUND",
		"group reset-offsets g --topic a --to-earliest --execute": "NEW-OFFSET",
	} {
		at := odradekCLI(startNode(t))
		at.mustRun(t, "", "topic", "create", "-t", "a")
		out, errs, _, err := at.exec("", strings.Fields(line))
		if err != nil || !strings.Contains(out+errs, want) {
			t.Errorf("%s: %v\n%s%s", line, err, out, errs)
		}
	}
}
