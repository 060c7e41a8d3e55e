// Package machine knows more than it may.
package machine

import _ "broken/node/partition" // want import: which machine it runs
