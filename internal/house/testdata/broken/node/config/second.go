// Package config introduces itself twice.
package config // want package doc: belongs in doc.go
