// Package meta is apart from group and txn.
package meta

import (
	_ "broken/node/group" // want import: meet in the broker only
	_ "broken/node/txn"   // want import: meet in the broker only
	_ "broken/sim"        // want import: what runs or checks it
)
