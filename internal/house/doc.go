// Package house checks the rules of this repository. Its test fails on every violation.
//
//	Load --go/packages--> Tree of Files --each rule--> Findings
//	                           |
//	                           +------> Sizes, compared with those in testdata/sizes.txt
//
// The rules, each in its file:
//
//	layout.go                   every package is a known one
//	imports.go                  which packages may import which
//	determinism_imports.go      code that runs in the simulator imports no clock, file or socket,
//	determinism_calls.go        calls no function whose result differs from run to run,
//	determinism_map_order.go    does not depend on the order of a map,
//	determinism_goroutines.go   and lets no library start goroutines
//	package_docs.go             every package has a comment, in doc.go
//	terms.go                    names and comments use standard terms
//	doc_comments.go             the comment on a function or type begins with its name
//	file_names.go               file names are words_with_underscores
//	doc_links.go                files and directories that the documents name exist
//	mutants.go                  cmd/odradek/mutants.go lists every mutant
//	rapid_seeds.go              rapid tests draw the same cases in every run
//	sizes.go                    files and functions stay small
//
// Files that build constraints exclude are parsed but have no types. Rules that need types, such
// as the one on map order, do not see them.
package house
