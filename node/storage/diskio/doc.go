// Package diskio has the operations on whole files, and the errors, that the packages of
// node/storage share. Its functions run in an env.Task.
//
//	ReplaceFile:  write NAME.tmp -> sync -> rename to NAME -> sync the directory
//	              '-WriteNewFile-------'                  |
//	              '-WriteAndRename------------------------'
package diskio
