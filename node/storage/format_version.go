package storage

import "errors"

// ErrNewerFormat means that a file is intact, and has a format that only a later release can read. Such a file is
// never repaired, replaced or moved aside: the node stops.
var ErrNewerFormat = errors.New("written by a newer version of Odradek")

// LastLevelFile, in the directory of the metadata log, has the level of the binary that has last opened this log.
// The first release cannot write it. It deletes it instead, because the name is that of a temporary file.
const LastLevelFile = "last-odradek-version" + tmpSuffix
