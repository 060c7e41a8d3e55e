// Command sessions turns the page views of each user into visits.
//
//	page-views --sessions with a gap of 30 minutes--> count --when closed--> visits
package main

import (
	"time"

	"odradek/streams"
)

// Visit is a session of a user.
type Visit struct {
	Start   time.Time
	Minutes float64
	Pages   int
}

var (
	views  = streams.NewTopic[string, string]("page-views") // user, URL
	visits = streams.NewTopic[string, Visit]("visits")
	pages  = streams.NewStore[string, int]("pages")
)

func newApp() *streams.App {
	app := streams.New("sessions")
	app.Stream(views).
		Sessions(streams.Gap(30*time.Minute).Grace(15*time.Minute)).
		Fold(pages, streams.Count, streams.Sum).
		Final(func(user string, s streams.Span, n int) (string, Visit) {
			return user, Visit{s.Start, s.End.Sub(s.Start).Minutes(), n}
		}).
		To(visits)
	return app
}

func main() { newApp().Main(streams.Options{ExactlyOnce: true}) }
