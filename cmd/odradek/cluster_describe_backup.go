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

// storeProblems returns each kind of problem of the object store once, with the first broker that has it.
func storeProblems(backups []admin.Backup) (all []problem) {
	var unusable, damage, failed problem
	failing := 0
	for _, b := range slices.Backward(backups) {
		if b.Status == nil {
			continue
		}
		if reason := b.Status.Failure; reason != "" {
			unusable = problem{fmt.Sprintf("Broker %d cannot use the object store: %s", b.Broker, reason),
				"Records stay on the disks until it works: see docs/operate/tiered_storage.md."}
		}
		if n := b.Status.DamagedRanges; n > 0 {
			damage = problem{fmt.Sprintf("The object store has missing or damaged records, in %d ranges", n),
				"See docs/operate/backup.md. This lists them: odradek backup verify URL"}
		}
		for _, p := range slices.Backward(b.Status.Partitions) {
			if p.HasFailed {
				failing++
				failed.text = fmt.Sprintf("Partition %s-%d cannot upload, delete or restore records", p.Topic, p.Index)
				failed.remedy = fmt.Sprintf("The log of broker %d has the cause.", b.Broker)
			}
		}
	}
	if failing > 1 {
		failed.text += fmt.Sprintf(". This applies to %d partitions", failing)
	}
	return slices.DeleteFunc([]problem{unusable, damage, failed}, func(p problem) bool { return p.text == "" })
}
