// Package hostile has a tenant who sends the requests of hostile.Generator, and also tries the names of the other
// clients' topics. The checks are those of every run: no node may stop, and the histories of the other clients must
// stay valid, whatever the faults are.
package hostile
