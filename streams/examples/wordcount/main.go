// Command wordcount counts the words in the topic lines.
//
//	lines --split--> words --by word--> count --> counts
package main

import (
	"strings"

	"odradek/streams"
)

var (
	lines  = streams.NewTopic[string, string]("lines")
	totals = streams.NewStore[string, int]("totals")
)

func newApp() *streams.App {
	app := streams.New("wordcount")
	app.Stream(lines).
		FlatMap(strings.Fields).
		KeyBy("words", strings.ToLower).
		Fold(totals, streams.Count).
		Changes().
		To(streams.NewTopic[string, int]("counts").JSON())
	return app
}

func main() { newApp().Main(streams.Options{ExactlyOnce: true}) }
