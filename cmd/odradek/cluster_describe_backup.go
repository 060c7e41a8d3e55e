package main

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"odradek/admin"
	"odradek/node/meta"
)

// printBackup prints what a restore would lose now; nothing for a cluster without a store.
func printBackup(w io.Writer, backups []admin.Backup, topics []admin.TopicInfo) {
	hasStore, isComplete, lag := false, true, time.Duration(0)
	for _, t := range topics {
		isOffline := func(p admin.PartitionInfo) bool { return p.LeaderID < 0 }
		isComplete = isComplete && !slices.ContainsFunc(t.Partitions, isOffline)
	}
	for _, b := range backups {
		isComplete = isComplete && b.Status != nil
		if b.Status != nil {
			hasStore, lag = true, max(lag, b.Status.Lag)
		}
	}
	if !hasStore {
		return
	}
	text := "up to date"
	if lag > 0 {
		text = fmt.Sprintf("lacks changes of the last %v", (lag + time.Second - 1).Truncate(time.Second))
	}
	if !isComplete {
		text += ", as far as is known: brokers or partitions have not reported"
	}
	fmt.Fprintf(w, "Backup: %s\n", text)
	printNotBackedUp(w, backups)
}

// printNotBackedUp lists the topics that a restore would lack records of, whatever is uploaded. Transactions do not
// survive a restore, so their topic is left out.
func printNotBackedUp(w io.Writer, backups []admin.Backup) {
	names := map[string]bool{}
	for _, b := range backups {
		if b.Status == nil {
			continue
		}
		for _, p := range b.Status.Partitions {
			if !p.IsBackedUp && p.Topic != meta.TransactionsTopic {
				names[p.Topic] = true
			}
		}
	}
	if len(names) > 0 {
		fmt.Fprintf(w, "Not backed up: %s\n", strings.Join(slices.Sorted(maps.Keys(names)), ", "))
	}
}
