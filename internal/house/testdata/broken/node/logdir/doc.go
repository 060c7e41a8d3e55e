// Package logdir knows more than it may.
package logdir

import _ "broken/node/controller" // want import: by messages alone
