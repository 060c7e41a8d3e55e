// Package models is a specification.
package models

import _ "broken/node/config" // want import: repeats its bugs
