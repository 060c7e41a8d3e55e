package main

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"text/tabwriter"

	"odradek/node/wire"
)

// limitRow is what an owner has of a limit, on one broker.
type limitRow struct {
	wire.LimitUsage
	broker int32
}

func (r limitRow) percent() float64 { return 100 * float64(r.Used) / float64(max(r.Allowed, 1)) }

// fullestRows returns one row for each limit and owner, of the broker where least is left. The fullest is the first.
func fullestRows(all []limitRow) []limitRow {
	slices.SortFunc(all, func(a, b limitRow) int {
		return cmp.Or(cmp.Compare(b.percent(), a.percent()), cmp.Compare(a.Limit, b.Limit),
			cmp.Compare(a.Owner, b.Owner), cmp.Compare(a.broker, b.broker))
	})
	isListed := map[[2]string]bool{}
	return slices.DeleteFunc(all, func(r limitRow) bool {
		key := [2]string{r.Limit, r.Owner}
		isRepeated := isListed[key]
		isListed[key] = true
		return isRepeated
	})
}

// printLimits prints the owners that are closest to their limits.
func (c *topCmd) printLimits(out io.Writer, all []limitRow) error {
	rows := fullestRows(all)
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "\nOWNER\tLIMIT\tBROKER\tUSED\tALLOWED\tFULL")
	for _, r := range rows[:min(len(rows), c.Limit)] {
		owner := strconv.Quote(r.Owner)
		if r.Owner == "" {
			owner = "(none)"
		}
		fmt.Fprintf(w, "%s\t%s\t%d\t%d\t%d\t%.0f %%\n", owner, r.Limit, r.broker, r.Used, r.Allowed, r.percent())
	}
	return w.Flush()
}
