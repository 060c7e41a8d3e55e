package main

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"odradek/streams"
)

func TestTheHandlerServesCounts(t *testing.T) {
	app := streams.Test(t, newApp(), streams.TestOptions{Seed: 1})
	app.Send(views, "ada", "tea", time.Unix(1, 0))
	app.Send(views, "bob", "tea", time.Unix(2, 0))
	get := func(path string) *httptest.ResponseRecorder {
		w := httptest.NewRecorder()
		newHandler(app.App).ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil))
		return w
	}
	if got := get("/views/tea").Body.String(); got != "2\n" {
		t.Error(got)
	}
	if got := get("/views/coffee").Code; got != http.StatusNotFound {
		t.Error(got)
	}
}
