package controller

import (
	"strconv"
	"strings"
)

// keptLogPrefix begins the name of a metadata log that "odradek cluster recover" has set aside. With a dot before
// its number it cannot be that of a partition.
const keptLogPrefix = "odradek-metadata-before-recovery."

// KeptLog returns the name of the n-th directory in which a recovery keeps a metadata log.
func KeptLog(n int) string { return keptLogPrefix + strconv.Itoa(n) }

// IsKeptLog reports whether a name is a result of KeptLog.
func IsKeptLog(name string) bool {
	number, hasPrefix := strings.CutPrefix(name, keptLogPrefix)
	_, err := strconv.ParseUint(number, 10, 31)
	return hasPrefix && err == nil
}
