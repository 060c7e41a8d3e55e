// Package txn is apart, too.
package txn

import _ "broken/node/partition" // want import: meet in the broker only
