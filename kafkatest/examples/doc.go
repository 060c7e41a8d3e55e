// Package examples has a small application, three common mistakes in it, and the tests that find them.
//
//	topic orders --group billing--> Bill --> topic invoices
//
// Each mistake passes on a healthy cluster, and fails after one fault. This shows the failures:
//
//	go test ./kafkatest/examples -show-failures
//
// The directory python has an example for other languages.
package examples
