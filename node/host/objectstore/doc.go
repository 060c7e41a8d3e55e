// Package objectstore carries out the effect env.Store on an S3 bucket or in a directory. It is separate from
// package host so that only programs that open a store link the AWS SDK.
//
//	host --env.Store--> Store.Do --+--> bucket (s3.go) --> AWS SDK --> HTTP
//	                               +--> directory (directory.go, directory_write.go) --> files
//
// Open accepts two forms of URL:
//
//	file:///absolute/path
//	s3://bucket[/prefix][?endpoint=http://host:port&region=R&path-style=true|false]
//
// Credentials come from the default chain of the SDK, as do the endpoint and the region if the URL has none. The
// last default of the region is us-east-1. With a custom endpoint, path-style is true by default.
//
// The package does not check the integrity of data: its callers have checksums, and read their uploads back.
//
// SeaweedFS lists "a/1" before "a-1/1", unlike S3. There a listing in several parts may skip objects if the name of
// a subdirectory is the beginning of another name in its directory. ListPrefixes may also return a subdirectory
// whose last object was deleted.
//
// To run the tests of the contract on another server, set ODRADEK_TEST_STORE to the URL of a store.
package objectstore
