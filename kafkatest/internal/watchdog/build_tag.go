//go:build synctests

package watchdog

// hasSynctestsTag says that the locks of franz-go let the clock of testing/synctest advance.
const hasSynctestsTag = true
