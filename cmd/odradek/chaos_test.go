package main

import "testing"

func TestWrongArgumentsOfChaosHaveItsExitCode(t *testing.T) {
	run := command("chaos", "exactly-once", "orders")
	out, _ := run.CombinedOutput() // the exit code is checked
	if run.ProcessState.ExitCode() != exitChaosFailed {
		t.Errorf("%v: %s", run.ProcessState, out)
	}
}
