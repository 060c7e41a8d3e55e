package tools

import (
	"bytes"
	"encoding/csv"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
)

// exportOffsets prints rows of group, topic, partition and offset. With one --group the first is left out.
func exportOffsets(c *call, rows [][]string) error {
	if len(c.All("group")) == 1 {
		rows = mapped(rows, func(row []string) []string { return row[1:] })
	}
	defer c.println("")
	return csv.NewWriter(c.Stdout).WriteAll(rows)
}

// importOffsets returns the offsets of one group in the file of --from-file.
func importOffsets(c *call, group string) (kadm.OffsetResponses, error) {
	text, err := os.ReadFile(c.Text("from-file"))
	if err != nil {
		return nil, err
	}
	rows, err := csv.NewReader(bytes.NewReader(text)).ReadAll()
	all := kadm.OffsetResponses{}
	for _, row := range rows {
		if len(row) == 3 && len(c.All("group")) == 1 {
			row = slices.Insert(row, 0, group)
		}
		if offset, ok := parseOffsetRow(row); !ok {
			return nil, failf("%s: %q is not of the form group,topic,partition,offset",
				c.Text("from-file"), join(row, ","))
		} else if row[0] == group {
			all.Add(kadm.OffsetResponse{Offset: offset})
		}
	}
	if len(all) == 0 && err == nil {
		c.printf("\nError: No reset plan for group %s found.\n", group)
	}
	return all, err
}

func parseOffsetRow(row []string) (_ kadm.Offset, ok bool) {
	if len(row) != 4 {
		return kadm.Offset{}, false
	}
	index, indexErr := strconv.ParseUint(strings.TrimSpace(row[2]), 10, 31)
	offset, err := strconv.ParseUint(strings.TrimSpace(row[3]), 10, 63)
	return kadm.Offset{Topic: row[1], Partition: int32(index), At: int64(offset)}, indexErr == nil && err == nil
}
