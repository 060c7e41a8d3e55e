package env

import "fmt"

// Cause is the request of a client that a machine works for. It is immutable. It follows the work into later steps
// and to other machines, so that a panic can name it, and so that the work and the messages that clients cause can be
// limited.
type Cause struct {
	Key       int16 // of the API
	Principal string
	ClientID  string
	IsBroker  bool // no quotas apply; false if the cluster has none
}

// Client names the sender of the request for a log line. c may be nil.
func (c *Cause) Client() string {
	if c == nil {
		return "an unknown client"
	}
	return fmt.Sprintf("%.250q, client id %.100q", c.Principal, c.ClientID)
}

// For calls do with Cause set, which may be nil. After a panic it stays set.
func (o *Outbox) For(cause *Cause, do func()) {
	previous := o.Cause
	o.Cause = cause
	do()
	o.Cause = previous
}
