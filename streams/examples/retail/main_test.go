package main

import (
	"slices"
	"testing"
	"time"

	"odradek/streams"
)

var noon = time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)

func moved(count int, minutes time.Duration) Movement {
	return Movement{count, noon.Add(minutes * time.Minute)}
}

func TestAProductIsReorderedOnce(t *testing.T) {
	app := streams.Test(t, newApp())
	app.Send(shipments, "tea", moved(12, 0), noon)
	app.Restart()
	app.Send(sales, "tea", moved(5, 1), noon)
	app.Send(sales, "tea", moved(1, 2), noon)
	if got := app.Values(reorders); !slices.Equal(got, []int{93}) {
		t.Error(got)
	}
}

func TestALateShipmentChangesThePriceWithinTheGracePeriod(t *testing.T) {
	app := streams.Test(t, newApp())
	app.Send(sales, "tea", moved(8, 10), noon)
	app.Send(sales, "tea", moved(1, 80), noon)
	app.Send(shipments, "tea", moved(6, 20), noon)  // late, but the first hour is open
	app.Send(sales, "tea", moved(1, 90), noon)      // closes the first hour
	app.Send(shipments, "tea", moved(50, 30), noon) // too late for the price
	if got := app.Values(adjustments); !slices.Equal(got, []int{2}) || app.Counts().Late != 1 {
		t.Error(got, app.Counts())
	}
	if level, _, err := app.Get(stock, "tea"); level.Now != 46 {
		t.Error(level, err)
	}
}
