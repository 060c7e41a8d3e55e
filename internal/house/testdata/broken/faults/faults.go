// Package faults stands alone.
package faults

import _ "broken/cmd/odradek/parts" // want import: commands are not libraries

// Name is a name.
const Name = "f"
