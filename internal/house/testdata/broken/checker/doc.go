// Package checker works on any broker's histories.
package checker

import (
	_ "broken/models"
	_ "broken/node/config" // want import: histories of any broker
	_ "broken/sim"         // want import: histories of any broker
)
