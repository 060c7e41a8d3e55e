package verify

import (
	"reflect"
	"strings"
	"testing"
	"time"
)

const awaitTimeout = 2 * time.Minute

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func equal(t *testing.T, got, want any) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Fatalf("got %v, want %v", got, want)
	}
}

func failsWith(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Fatalf("got %v, want an error with %q", err, text)
	}
}

// await calls check until it returns nil.
func await(t *testing.T, check func() error) {
	t.Helper()
	for start := time.Now(); ; time.Sleep(10*time.Millisecond + time.Since(start)/20) {
		if err := check(); err == nil {
			return
		} else if time.Since(start) > awaitTimeout {
			t.Fatalf("after %v: %v", awaitTimeout, err)
		}
	}
}
