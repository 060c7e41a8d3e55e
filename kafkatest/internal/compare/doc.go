// Package compare judges an application by the records that it has read and written.
//
//	inputs, outputs --Pairs.Add--> each output with its input --Pairs.Findings--> Finding --Report--> text
//
// The application is expected to write one output for each input, and to keep the order of the
// inputs that have the same key.
package compare
