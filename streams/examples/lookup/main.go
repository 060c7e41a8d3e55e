// Command lookup counts the views of each page, and serves the counts over HTTP. Any instance takes any
// request, and redirects it to the instance that has the key.
//
//	page-views --by page--> count --> GET /views/PAGE
//
// Start each instance with its own -dir, and with an -address at which clients can reach it.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"

	"odradek/streams"
)

var (
	views  = streams.NewTopic[string, string]("page-views") // user, page
	counts = streams.NewStore[string, int]("counts")
)

func newApp() *streams.App {
	app := streams.New("lookup")
	app.Stream(views).KeyBy("pages", func(page string) string { return page }).Fold(counts, streams.Count)
	return app
}

func newHandler(app *streams.App) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /views/{page...}", func(w http.ResponseWriter, r *http.Request) {
		n, found, err := app.Get(counts, r.PathValue("page"))
		elsewhere, isElsewhere := errors.AsType[*streams.ElsewhereError](err)
		switch {
		case isElsewhere:
			http.Redirect(w, r, "http://"+elsewhere.Owner+r.URL.RequestURI(), http.StatusTemporaryRedirect)
		case errors.Is(err, streams.ErrRestoring) || errors.Is(err, streams.ErrNotRunning):
			w.Header().Set("Retry-After", "1")
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		case err != nil:
			http.Error(w, err.Error(), http.StatusInternalServerError)
		case !found:
			http.NotFound(w, r)
		default:
			fmt.Fprintln(w, n)
		}
	})
	return mux
}

func run(options streams.Options) error {
	listener, err := net.Listen("tcp", options.Address)
	if err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	app := newApp()
	server := &http.Server{Handler: newHandler(app), ReadHeaderTimeout: 10 * time.Second}
	go func() {
		defer stop()
		log.Print(server.Serve(listener))
	}()
	err = app.Run(ctx, options)
	return errors.Join(err, server.Close())
}

func main() {
	options := streams.Options{ExactlyOnce: true, Address: "127.0.0.1:8080"}
	options.AddFlags(flag.CommandLine)
	flag.Parse()
	if err := run(options); err != nil {
		log.Fatal(err)
	}
}
