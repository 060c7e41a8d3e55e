// Package watchdog ends a test process whose virtual clock has stopped, and names the cause.
//
//	goroutine in the bubble --counts virtual time--> watch <--each real second-- timer outside of all bubbles
//
// The clock of testing/synctest advances only when all goroutines of its bubble are durably blocked. One that waits
// for a sync.Mutex or a socket is not. If the holder of the mutex waits for time, the test hangs. No goroutine of the
// bubble can run then, so the test cannot be failed alone: the watchdog panics, as the timeout of go test does.
package watchdog
