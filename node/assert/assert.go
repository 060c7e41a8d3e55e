package assert

import "fmt"

// Expensive enables the assertions whose cost grows with the state. The simulator and tests have them. A production
// process sets it to false before it starts a node.
var Expensive = true

// Failure is the value of the panic of a failed assertion.
type Failure string

func (f Failure) Error() string {
	return "assertion failed: " + string(f) + ". This is a bug in Odradek: restart the node, and report this message"
}

// Failf panics with a Failure.
func Failf(format string, args ...any) {
	panic(Failure(fmt.Sprintf(format, args...)))
}

// Catch runs a function and returns its failed assertion, or "". It is for the tests of assertions.
func Catch(do func()) (failure Failure) {
	defer func() {
		value := recover()
		failure, _ = value.(Failure)
		if value != nil && failure == "" {
			panic(value)
		}
	}()
	do()
	return ""
}
