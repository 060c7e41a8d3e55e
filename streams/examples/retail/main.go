// Command retail reads sales and shipments, and writes reorders and price adjustments.
//
//	sales -----+--> stock of each product --> reorders
//	shipments -'--> balance of each hour ---> price-adjustments
package main

import (
	"time"

	"odradek/streams"
)

// Movement is a sale or a shipment. The key of its record is the product.
type Movement struct {
	Count int
	At    time.Time
}

// Level is the stock of a product before and after its last movement.
type Level struct{ Before, Now int }

const minimum, target = 10, 100

var (
	sales       = streams.NewTopic[string, Movement]("sales").EventTime(movedAt)
	shipments   = streams.NewTopic[string, Movement]("shipments").EventTime(movedAt)
	reorders    = streams.NewTopic[string, int]("reorders").JSON()
	adjustments = streams.NewTopic[string, int]("price-adjustments").JSON() // in percent

	stock  = streams.NewStore[string, Level]("stock")
	hourly = streams.NewStore[string, int]("hourly")
)

func movedAt(m Movement) time.Time { return m.At }

func newApp() *streams.App {
	app := streams.New("retail")
	sold := app.Stream(sales).Map(func(m Movement) int { return -m.Count })
	came := app.Stream(shipments).Map(func(m Movement) int { return m.Count })
	moved := sold.Merge(came) // oldest first, also after a pause; a KeyBy before it would lose this order

	// Every shipment counts for the stock, however late it is reported.
	moved.Fold(stock, func(l Level, n int) Level { return Level{l.Now, l.Now + n} }).
		Changes().
		Filter(func(l Level) bool { return l.Before >= minimum && l.Now < minimum }).
		Map(func(l Level) int { return target - l.Now }).
		To(reorders)

	// A price rises if more was sold than shipped. Shipments may be reported 30 minutes late.
	moved.Window(streams.Tumbling(time.Hour).Grace(30*time.Minute)).
		Fold(hourly, streams.Sum).
		Final(func(product string, _ streams.Span, balance int) (string, int) {
			return product, min(max(-balance, -5), 5)
		}).
		To(adjustments)
	return app
}

func main() { newApp().Main(streams.Options{ExactlyOnce: true}) }
