// Package letters reads the dead letters of share groups (KIP-1191), and restores the records that they stand for.
//
//	dead-letter topic --Read--> Letter --Restorer--> record to publish
//	original topic ------------------------^ if the letter has no copy
package letters
