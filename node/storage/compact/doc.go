// Package compact removes the records of a log that later ones with the same key have replaced. See
// docs/compaction.md.
//
// Policy is the configuration of a topic, Backlog says whether a cleaning is due, and State what
// earlier cleanings have done to a log.
package compact
