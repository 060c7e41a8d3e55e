package tools

import (
	"cmp"
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"

	"odradek/admin"
	"odradek/cmd/odradek/internal/java"
	"odradek/cmd/odradek/internal/options"
)

var deleteRecordsTool = Tool{
	Command: options.Command{
		Name: "kafka-delete-records", Summary: "Delete the records before given offsets.", Table: connectionOptions + `
	--offset-json-file <file>  {"partitions":[{"topic":"t","partition":0,"offset":5}]}; -1 for all records.`,
	},
	check:           func(c *call) error { return c.Require("bootstrap-server", "offset-json-file") },
	run:             withAdmin(deleteRecords),
	badOptionFormat: "%v",
}

// newLogStart is an entry of --offset-json-file.
type newLogStart struct {
	admin.Partition
	Offset int64
}

func deleteRecords(c *call) error {
	all, err := readJSONList[newLogStart](c.Text("offset-json-file"), "partitions", "topic", "partition", "offset")
	repeated := duplicates(mapped(all, newLogStart.String))
	if err := cmp.Or(err, failIf(all == nil, "Missing partitions field"),
		failIf(repeated != nil, "Offset json file contains duplicate topic partitions: %s",
			join(repeated, ","))); err != nil {
		return err
	}
	c.println("Executing records delete operation\nRecords delete operation completed:")
	for _, s := range all {
		c.printf("partition: %s\t%s\n", s, s.apply(c))
	}
	return nil
}

// apply deletes the records, and returns the result as text.
func (s newLogStart) apply(c *call) string {
	results, err := c.admin.Kadm().DeleteRecords(c.admin.Context(),
		kadm.OffsetsList{{Topic: s.Topic, Partition: s.Index, At: s.Offset}}.Offsets())
	result := results[s.Topic][s.Index]
	if err := cmp.Or(err, result.Err); err != nil {
		return fmt.Sprint("error: ", java.Convert(err))
	}
	return fmt.Sprint("low_watermark: ", result.LowWatermark)
}
