package main

import (
	"errors"
	"slices"
	"testing"
	"time"

	"odradek/streams"
)

func TestTheSecondVersionKnowsOldPricesAndTheThirdIsRefused(t *testing.T) {
	app := streams.Test(t, newApp(1, ""))
	app.Send(prices, "tea", 3, time.Unix(1, 0))
	app.Upgrade(newApp(2, ""))
	app.Send(sales, "tea", 2, time.Unix(2, 0))
	got := app.Values(streams.NewTopic[string, string]("report"))
	if !slices.Equal(got, []string{"costs 3", "sold for 6"}) {
		t.Error(got)
	}
	err := app.Try(func() { app.Upgrade(newApp(3, "")) })
	if _, ok := errors.AsType[*streams.UpgradeError](err); !ok {
		t.Error(err)
	}
}
