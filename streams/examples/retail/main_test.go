package main

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"odradek/streams"
)

var noon = time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)

func after(minutes int) time.Time { return noon.Add(time.Duration(minutes) * time.Minute) }

func TestAProductIsReorderedOnce(t *testing.T) {
	app := streams.Test(t, newApp())
	app.Send(deliveries, "truck", Movement{"tea", 12}, after(0))
	app.Restart()
	app.Send(sales, "o1", Movement{"tea", 5}, after(1))
	app.Send(sales, "o2", Movement{"tea", 1}, after(2))
	if got := app.Values(reorders); !slices.Equal(got, []int{93}) {
		t.Error(got)
	}
}

func TestASaleHasThePriceOfItsTimeWithinTheGracePeriod(t *testing.T) {
	app := streams.Test(t, newApp())
	app.Send(prices, "tea", 100, after(0))
	app.Send(prices, "tea", 200, after(70))
	app.Send(sales, "o1", Movement{"tea", 3}, after(50)) // out of order, but the first hour is open
	app.Send(sales, "o2", Movement{"tea", 1}, after(90)) // closes the first hour
	app.Send(sales, "o3", Movement{"tea", 2}, after(59)) // too late for the revenue
	if got := app.Values(revenues); !slices.Equal(got, []Revenue{{noon, 300}}) {
		t.Error(got)
	}
	if got := app.Values(lateSales); !slices.Equal(got, []int{200}) {
		t.Error(got)
	}
}

func TestTheResultsOfABacklogDoNotDependOnTiming(t *testing.T) {
	app := streams.TestSeeds(t, 10, newApp, func(app *streams.Driver) {
		app.Send(prices, "tea", 100, after(0))
		for i := range 200 {
			order := fmt.Sprint("o", i)
			app.Send(sales, order, Movement{"tea", 1}, after(5*i))
			if i != 7 {
				app.Send(shipments, fmt.Sprint("parcel", i), Shipment{order}, after(5*i+180))
			}
		}
	})
	if got := app.Values(alerts); !slices.Equal(got, []string{"order o7 was not shipped within 4 hours"}) {
		t.Error(got)
	}
}
