package main

import (
	"context"
	"fmt"
	"strings"
	"time"

	"odradek/node/mutant"
)

// replicationMutants are the mutants of replication. Their ids begin with A.
const replicationMutants = "A1,A2,A3,A4,A6,A8,A9,A10,A11,A13,A15,A16,A18,A19," +
	"A21,A22,A23,A24,A25,A29,A30,A31,A32,A33,A34,A35"

// showMutants prints a line for each mutant: how many traces are rejected, and the action at
// which the first of them is.
func showMutants(ctx context.Context, ids string, newSession func() *session) error {
	for _, id := range strings.Split(ids, ",") {
		if err := mutant.Enable(id); err != nil {
			return err
		}
		s := newSession()
		s.quiet = true
		if err := s.checkAll(ctx); err != nil {
			return fmt.Errorf("%s: %w", id, err)
		}
		text := "accepted"
		if s.rejected > 0 {
			text = "rejected, first at " + s.firstRefused
		}
		fmt.Printf("%-4s %d of %d traces rejected, %v: %s\n",
			id, s.rejected, s.rejected+s.accepted, time.Since(s.start).Round(time.Second), text)
	}
	return nil
}
