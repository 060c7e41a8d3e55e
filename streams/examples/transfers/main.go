// Command transfers moves money between accounts, which may be in different partitions. With
// ExactlyOnce each debit has one credit, whichever process crashes.
//
//	transfers --by sender--> debit --by receiver--> credit --> transfer-results
//	                           '-------- declined -------------^
package main

import (
	"context"

	"odradek/streams"
)

// Transfer is an order, and later its result.
type Transfer struct {
	From, To string
	Cents    int64
	Declined bool
}

const bank = "bank" // the only account that may be overdrawn

var (
	transfers = streams.NewTopic[string, Transfer]("transfers")
	results   = streams.NewTopic[string, Transfer]("transfer-results")
	balances  = streams.NewStore[string, int64]("balances")
)

type (
	order    = streams.Record[string, Transfer]
	accounts = streams.State[string, int64]
)

func debit(_ context.Context, r order, state accounts, emit func(string, Transfer)) error {
	t := r.Value
	balance, _ := state.Get(t.From)
	t.Declined = t.Cents <= 0 || (t.Cents > balance && t.From != bank)
	if !t.Declined {
		state.Put(t.From, balance-t.Cents)
	}
	emit(t.To, t)
	return nil
}

func credit(_ context.Context, r order, state accounts, emit func(string, Transfer)) error {
	balance, _ := state.Get(r.Key)
	state.Put(r.Key, balance+r.Value.Cents)
	emit(r.Key, r.Value)
	return nil
}

func newApp() *streams.App {
	app := streams.New("transfers")
	declined, debited := app.Stream(transfers).
		KeyBy("debits", func(t Transfer) string { return t.From }).
		ProcessWith(balances, debit).
		Branch(func(t Transfer) bool { return t.Declined })
	debited.Repartition("credits").ProcessWith(balances, credit).Merge(declined).To(results)
	return app
}

func main() { newApp().Main(streams.Options{ExactlyOnce: true}) }
