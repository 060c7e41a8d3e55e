// Package access decides which client may do which operation.
package access
