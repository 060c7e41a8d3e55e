// Package manifest reads and writes the manifest of a log directory. The files of a log cannot show
// that they have disappeared or were replaced by an older copy; the manifest, another file, can:
//
//	closed log ---IdleLog----------.                          .--> logs that need not be opened
//	open log -----ExpectedLog------+--Entry--> Writer --Read--+--> what the others must have
//	journal ------ExpectedJournal--'             ^            '--> storage marks
//	controller ---storage mark-------------------'
//
// The storage mark is a random id that changes from time to time, and that the controller knows. A
// directory with an earlier one is an older copy as a whole.
//
// FileName describes the format, and Writer what is durable when.
package manifest
