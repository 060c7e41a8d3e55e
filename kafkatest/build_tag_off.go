//go:build !synctests

package kafkatest

const hasSynctestsTag = false
