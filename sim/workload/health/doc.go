// Package health waits until the cluster has recovered from its faults. It uses only Metadata responses, as a client
// would. At the end it checks that the diagnosis of "odradek cluster describe" names the fault
// that has not ended, if there is one, and no other (diagnosis.go).
package health
