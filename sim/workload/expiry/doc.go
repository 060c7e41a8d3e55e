// Package expiry has a producer (producer.go) and a group member (group.go) that pause until their state may have
// expired. The brokers must keep that state until its limit, and remove it afterwards.
package expiry
