// Package health waits until the cluster has recovered from its faults. It uses only Metadata responses, as a client
// would.
package health
