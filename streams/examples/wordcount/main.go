// Command wordcount counts the words in the topic lines.
//
//	lines --split--> words --by word--> count --> counts
package main

import (
	"os"
	"strings"

	"odradek/streams"
)

var (
	lines  = streams.NewTopic[string, string]("lines")
	totals = streams.NewStore[string, int]("totals")
)

// newApp returns the application. Each version has its own state and its own output.
func newApp(version string) *streams.App {
	app := streams.New("wordcount" + version)
	app.Stream(lines).
		FlatMap(strings.Fields).
		KeyBy("words", strings.ToLower).
		Fold(totals, streams.Count).
		Changes().
		To(streams.NewTopic[string, int]("counts" + version).JSON())
	return app
}

func main() { newApp(os.Getenv("SUFFIX")).Main(streams.Options{ExactlyOnce: true}) }
