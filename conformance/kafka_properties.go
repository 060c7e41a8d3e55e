package conformance

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
)

// Properties returns the configuration with which the scripts are recorded, without listeners
// and directories. A tested broker must have the same one, because DescribeConfigs returns it.
// Records in scripts have timestamps near 1970; retention is disabled in effect, so that they
// are not deleted.
func Properties() map[string]string {
	return map[string]string{
		"process.roles":                    "broker,controller",
		"node.id":                          "1",
		"num.partitions":                   "1",
		"offsets.topic.replication.factor": "1",
		"transaction.state.log.replication.factor": "1",
		"transaction.state.log.min.isr":            "1",
		"log.retention.check.interval.ms":          "86400000",
	}
}

func writeProperties(path string, props map[string]string) error {
	var b strings.Builder
	for _, key := range slices.Sorted(maps.Keys(props)) {
		fmt.Fprintf(&b, "%s=%s\n", key, props[key])
	}
	if err := os.WriteFile(path, []byte(b.String()), 0o644); err != nil {
		return fmt.Errorf("write properties: %w", err)
	}
	return nil
}
