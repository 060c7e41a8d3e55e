// Package controller knows more than it may.
package controller

import _ "broken/node/broker" // want import: reaches shards by messages alone
