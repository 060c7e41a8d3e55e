// Package meta has a rapid test with fixed seeds.
package meta
