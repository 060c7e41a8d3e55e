package admin

import (
	"context"
	"testing"
	"time"
)

func TestAPauseEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if Sleep(ctx, time.Hour) == nil {
		t.Error("it lasted")
	}
}
