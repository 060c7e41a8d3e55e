// Package examples has a small application, common mistakes in it, and the tests that find them.
//
//	topic orders --group billing--> Bill --> topic invoices
//
// Each mistake passes on a healthy cluster, and fails under chaos. Three of them also have a test with a
// single fault. This shows their failures:
//
//	go test ./kafkatest/examples -show-failures
//
// The directory python has an example for other languages.
package examples
