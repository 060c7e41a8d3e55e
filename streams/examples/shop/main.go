// Command shop is an application in three versions, of which $VERSION selects one. docs/develop/streams.md upgrades it.
//
//	1   prices ----------------------------> report
//	2   sales --join with table of prices--> report
//	3   sales --sum by product-------------> report
package main

import (
	"fmt"
	"os"
	"strconv"

	"odradek/streams"
)

// The keys are products.
var (
	prices = streams.NewTopic[string, int]("prices").JSON()
	sales  = streams.NewTopic[string, int]("sales").JSON()
)

// newApp returns a version. With a suffix it has its own state and its own output.
func newApp(version int, suffix string) *streams.App {
	app, report := streams.New("shop"+suffix), streams.NewTopic[string, string]("report"+suffix)
	app.Stream(prices).Map(func(price int) string { return fmt.Sprint("costs ", price) }).To(report)
	if version >= 2 {
		table := app.Table(prices, streams.NewStore[string, int]("prices"))
		app.Stream(sales).Join(table, func(n, price int) string { return fmt.Sprint("sold for ", n*price) }).To(report)
	}
	if version >= 3 {
		app.Stream(sales).Fold(streams.NewStore[string, int]("totals"), streams.Sum).Changes().
			Map(func(n int) string { return fmt.Sprint(n, " sold in all") }).To(report)
	}
	return app
}

func main() {
	version, _ := strconv.Atoi(os.Getenv("VERSION")) // without one it is the first
	newApp(version, os.Getenv("SUFFIX")).Main(streams.Options{ExactlyOnce: true})
}
