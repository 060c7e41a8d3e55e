package main

import (
	"fmt"
	"slices"
)

// selection names a row of a report, and describes it for a reader.
type selection struct {
	measurement, detail, figure string
	label                       string // in the plot, or in README.md
	sentence                    string
}

// summary lists the rows with which the page begins.
var summary = []selection{
	{javaClient, produced, records.name, "Java client produces",
		"Kafka's Java client produces records of 1 KB as fast as it can."},
	{javaClient, consumed, records.name, "Java client consumes", "The Java client consumes these records."},
	{librdkafkaClient, produced, records.name, "librdkafka produces",
		"A Python program produces records of 1 KB with librdkafka."},
	{librdkafkaClient, consumed, records.name, "librdkafka consumes", "The Python program consumes these records."},
	{franzClient, produced, records.name, "franz-go produces", "The Go client franz-go produces records of 1 KB."},
	{franzClient, consumed, records.name, "franz-go consumes", "The Go client consumes these records."},
	{large100, "", megabytes.name, "large batches, 100 partitions",
		"Six connections write prepared batches of 64 KB to 100 partitions."},
	{large1000, "", megabytes.name, "large batches, 1,000 partitions",
		"Six connections write such batches to 1,000 partitions."},
	{busyLatency, "", p99.name, "latency at 10,000 records/s",
		"At 10,000 records a second, 99 % of them get from producer to consumer within this time."},
	{replicaLatency, "", p99.name, "latency with three replicas",
		"With three replicas on three brokers and 500 records a second, 99 % arrive within this time."},
	{tenConsumers, "", records.name, "share group",
		"Ten members of a share group work off a queue of 100-byte records in one partition."},
	{large1000, memory, "MB", "memory after load",
		"The broker's process has this much memory right after it has written to 1,000 partitions."},
}

// readmeRows lists the rows of the table in README.md.
var readmeRows = []selection{
	{javaClient, produced, records.name, "records per second of the Java client, 1 KB each", ""},
	{small6, "", requests.name, "requests per second, 1 KB batches to 6 partitions", ""},
	{large100, "", megabytes.name, "MB per second, 64 KB batches to 100 partitions", ""},
	{oneInFlight, "", p50.name, "median latency in ms, one request at a time", ""},
	{large1000, memory, "MB", "memory in MB after load", ""},
	{restartName, "", "seconds", "seconds to restart after `kill -9`", ""},
}

func isInSummary(measurement string) bool {
	return slices.ContainsFunc(summary, func(s selection) bool { return s.measurement == measurement })
}

// comparison is a selected row that has figures of our own broker and of Kafka.
type comparison struct {
	selection
	entry *entry
	row   *row
}

// compare returns the selected rows, without those that lack a figure.
func (r report) compare(selected []selection) (found []comparison) {
	for _, s := range selected {
		e := r.find(s.measurement)
		if e == nil {
			continue
		}
		if row := e.find(s.detail, s.figure); row != nil && row.median(own) > 0 && row.median(kafka) > 0 {
			found = append(found, comparison{s, e, row})
		}
	}
	return found
}

// cells returns the figures of our own broker and of Kafka, the better one in bold.
func (c comparison) cells(unit string) []string {
	cells := []string{c.row.formatMedian(own) + unit, c.row.formatMedian(kafka) + unit}
	if ratio := c.row.ratio(kafka); ratio > 1 {
		cells[0] = "**" + cells[0] + "**"
	} else if ratio > 0 && ratio < 1 {
		cells[1] = "**" + cells[1] + "**"
	}
	return cells
}

func (c comparison) date() string { return c.entry.Run.When.Format("2 Jan 2006") }

func (r report) summaryTable() [][]string {
	lines := [][]string{{"work", "Odradek", "Kafka", "ratio", "CPU µs per record: Odradek / Kafka", "date, commit"}}
	for _, c := range r.compare(summary) {
		unit := c.figure
		if unit == p99.name {
			unit = "ms"
		}
		lines = append(lines, slices.Concat([]string{c.sentence}, c.cells(" "+unit), []string{
			formatRatio(c.row.ratio(kafka)), c.entry.formatCPU(c.detail, own, kafka),
			fmt.Sprint(c.date(), ", ", c.entry.Run.Commit),
		}))
	}
	return lines
}

func (r report) readmeTable() [][]string {
	lines := [][]string{{"", "Odradek", "Kafka", "Kafka, syncing", "measured on"}}
	for _, c := range r.compare(readmeRows) {
		lines = append(lines, slices.Concat([]string{c.label}, c.cells(""),
			[]string{c.row.formatMedian(kafkaFsync), c.date()}))
	}
	return lines
}
