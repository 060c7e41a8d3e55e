package env

// Cause is the request of a client that a machine works for. It is immutable. It follows the work into later steps
// and to other machines, so that a panic can name it, and so that the messages that clients cause can be limited.
type Cause struct {
	Key       int16 // of the API
	Principal string
	ClientID  string
}

// For calls do with Cause set, which may be nil. After a panic it stays set.
func (o *Outbox) For(cause *Cause, do func()) {
	previous := o.Cause
	o.Cause = cause
	do()
	o.Cause = previous
}
