package main

import (
	"slices"
	"testing"
	"time"

	"odradek/streams"
)

func TestCountsContinueAfterARestart(t *testing.T) {
	app := streams.Test(t, newApp())
	app.Send(lines, "", "Tea for two", time.Unix(1, 0))
	app.Restart()
	app.Send(lines, "", "more tea", time.Unix(2, 0))
	if got := app.Values(streams.NewTopic[string, int]("counts").JSON()); !slices.Equal(got, []int{1, 1, 1, 1, 2}) {
		t.Error(got)
	}
}
