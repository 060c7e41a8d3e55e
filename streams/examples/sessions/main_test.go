package main

import (
	"slices"
	"testing"
	"time"

	"odradek/streams"
)

func TestALateViewConnectsTwoSessions(t *testing.T) {
	app, noon := streams.Test(t, newApp()), time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	app.Send(views, "ada", "/", noon)
	app.Send(views, "ada", "/cart", noon.Add(40*time.Minute))
	app.Send(views, "ada", "/tea", noon.Add(28*time.Minute))
	if open, err := app.Windows(pages, "ada"); len(open) != 1 || app.Values(visits) != nil {
		t.Error(open, err)
	}
	app.Send(views, "bob", "/", noon.Add(2*time.Hour)) // only a newer record closes the session
	if got := app.Values(visits); !slices.Equal(got, []Visit{{noon, 40, 3}}) {
		t.Error(got)
	}
}
