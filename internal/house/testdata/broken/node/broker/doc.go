// Package broker knows the controller.
package broker
