// Command retail reads sales, shipments and prices, and writes revenues, reorders and alerts. Its
// results are the same whether it reads the history of a year or live data.
//
//	sales (by order) ------by product--+-- join with prices --> hourly sum --> revenues
//	deliveries (by truck) --by product--'-- stock -------------------------> reorders
//	shipments (by parcel) --by order------- sales without one in 4 hours --> alerts
package main

import (
	"context"
	"time"

	"odradek/streams"
)

// Movement is a sale, or a delivery to the shop.
type Movement struct {
	Product string
	Count   int
}

// Shipment is a parcel for a customer.
type Shipment struct{ Order string }

// Revenue is the sales of a product in an hour.
type Revenue struct {
	Hour  time.Time
	Cents int
}

// Level is the stock of a product before and after its last movement.
type Level struct{ Before, Now int }

const (
	minimum, target = 10, 100
	grace           = 30 * time.Minute // by which sales and shipments may be out of order
)

var (
	sales      = streams.NewTopic[string, Movement]("sales")
	deliveries = streams.NewTopic[string, Movement]("deliveries")
	shipments  = streams.NewTopic[string, Shipment]("shipments")
	prices     = streams.NewTopic[string, int]("prices").JSON() // by product, in cents

	revenues  = streams.NewTopic[string, Revenue]("revenues")
	reorders  = streams.NewTopic[string, int]("reorders").JSON()
	alerts    = streams.NewTopic[string, string]("alerts")
	lateSales = streams.NewTopic[string, int]("late-sales").JSON() // missing from the revenues, in cents

	stock = streams.NewStore[string, Level]("stock")
)

func product(m Movement) string { return m.Product }

func newApp() *streams.App {
	app := streams.New("retail")
	orders := app.Stream(sales)
	sold := orders.KeyBy("sales-by-product", product)
	addRevenues(sold, app.Table(prices, streams.NewStore[string, int]("prices")))
	addReorders(sold, app.Stream(deliveries).KeyBy("deliveries-by-product", product))
	addAlerts(orders, app.Stream(shipments).KeyBy("shipments-by-order", func(s Shipment) string { return s.Order }))
	return app
}

// addRevenues values each sale with the price of its time.
func addRevenues(sold streams.Stream[string, Movement], price streams.Table[string, int]) {
	cents := sold.Join(price, func(m Movement, cents int) int { return m.Count * cents })
	cents.Window(streams.Tumbling(time.Hour).Grace(grace).Unsorted()).
		Fold(streams.NewStore[string, int]("hourly"), streams.Sum).
		FinalValues(func(_ string, hour streams.Span, cents int) Revenue { return Revenue{hour.Start, cents} }).
		To(revenues)
	cents.Late().To(lateSales)
}

// addReorders counts every movement for the stock, however late it is reported.
func addReorders(sold, delivered streams.Stream[string, Movement]) {
	sold.Map(func(m Movement) int { return -m.Count }).
		Merge(delivered.Map(func(m Movement) int { return m.Count })).
		Fold(stock, func(l Level, n int) Level { return Level{l.Now, l.Now + n} }).
		Changes().
		Filter(func(l Level) bool { return l.Before >= minimum && l.Now < minimum }).
		Map(func(l Level) int { return target - l.Now }).
		To(reorders)
}

func addAlerts(orders streams.Stream[string, Movement], shipped streams.Stream[string, Shipment]) {
	isMissing := func(_ Movement, s *Shipment) bool { return s == nil }
	orders.LeftJoinBetween("shipped", shipped, 0, 4*time.Hour, isMissing, streams.Grace(grace)).
		Filter(func(isMissing bool) bool { return isMissing }).
		MapRecord(func(_ context.Context, r streams.Record[string, bool]) (string, error) {
			return "order " + r.Key + " was not shipped within 4 hours", nil
		}).
		To(alerts)
}

func main() { newApp().Main(streams.Options{ExactlyOnce: true}) }
