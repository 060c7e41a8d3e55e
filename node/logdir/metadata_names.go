package logdir

import (
	"strconv"
	"strings"
)

// MetadataLog is the name of the directory of the metadata log.
const MetadataLog = "__cluster_metadata-0"

// DamagedMetadata is the name of the first damaged metadata log that is set aside. Later ones get a number.
const DamagedMetadata = "odradek-damaged-metadata"

// keptLogPrefix begins the name of a metadata log that "odradek cluster recover" has set aside. With a dot before
// its number it cannot be that of a partition.
const keptLogPrefix = "odradek-metadata-before-recovery."

// KeptLog returns the name of the n-th directory in which a recovery keeps a metadata log.
func KeptLog(n int) string { return keptLogPrefix + strconv.Itoa(n) }

// IsKeptLog reports whether a name is that of a metadata log that was set aside, by a recovery or because of damage.
// It is false for the partitions of every topic.
func IsKeptLog(name string) bool {
	isNumbered := func(prefix string) bool {
		number, hasPrefix := strings.CutPrefix(name, prefix)
		_, err := strconv.ParseUint(number, 10, 31)
		return hasPrefix && err == nil
	}
	return name == DamagedMetadata || isNumbered(DamagedMetadata+".") || isNumbered(keptLogPrefix)
}
