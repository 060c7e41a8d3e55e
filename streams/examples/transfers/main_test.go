package main

import (
	"slices"
	"testing"
	"time"

	"odradek/streams"
)

func TestMoneyIsNeitherCreatedNorLost(t *testing.T) {
	app := streams.Test(t, newApp())
	want := []Transfer{{bank, "ada", 100, false}, {"ada", "bob", 70, false}, {"ada", "bob", 70, true}}
	for _, w := range want {
		app.Send(transfers, "", Transfer{From: w.From, To: w.To, Cents: w.Cents}, time.Unix(1, 0))
		app.Restart()
	}
	if got := app.Values(results); !slices.Equal(got, want) {
		t.Error(got)
	}
	for account, want := range map[string]int64{bank: -100, "ada": 30, "bob": 70} {
		if got, _, err := app.Get(balances, account); got != want {
			t.Error(account, got, err)
		}
	}
}
