package diagnosis

import (
	"fmt"
	"slices"

	"odradek/admin"
)

// StoreProblems returns each kind of problem of the object store once, with the first broker that has it.
func StoreProblems(backups []admin.Backup) (all []Problem) {
	var unusable, damage, failed Problem
	failing := 0
	for _, b := range slices.Backward(backups) {
		if b.Status == nil {
			continue
		}
		if reason := b.Status.Failure; reason != "" {
			unusable = Problem{CauseStore, b.Broker,
				fmt.Sprintf("Broker %d cannot use the object store: %s", b.Broker, reason),
				"Records stay on the disks until it works: see docs/operate/tiered_storage.md."}
		}
		if n := b.Status.DamagedRanges; n > 0 {
			damage = Problem{CauseStore, b.Broker,
				fmt.Sprintf("The object store has missing or damaged records, in %d ranges", n),
				"See docs/operate/backup.md. This lists them: odradek backup verify URL"}
		}
		for _, p := range slices.Backward(b.Status.Partitions) {
			if p.HasFailed {
				failing++
				failed.Cause, failed.Node = CauseStore, b.Broker
				failed.Text = fmt.Sprintf("Partition %s-%d cannot upload, delete or restore records", p.Topic, p.Index)
				failed.Remedy = fmt.Sprintf("The log of broker %d has the cause.", b.Broker)
			}
		}
	}
	if failing > 1 {
		failed.Text += fmt.Sprintf(". This applies to %d partitions", failing)
	}
	return slices.DeleteFunc([]Problem{unusable, damage, failed}, func(p Problem) bool { return p.Text == "" })
}
