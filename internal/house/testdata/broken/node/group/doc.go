// Package group has rapid tests.
package group
