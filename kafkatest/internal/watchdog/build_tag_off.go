//go:build !synctests

package watchdog

const hasSynctestsTag = false
