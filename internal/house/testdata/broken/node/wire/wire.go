// Package wire is a single file, which needs no doc.go.
package wire
