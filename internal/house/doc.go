// Package house checks the rules of this repository. Its test fails on every violation.
//
//	Load --go/packages--> Tree of Files --each rule--> Findings
//
// The rules, each in its file:
//
//	layout.go                   every package is a known one
//	determinism_calls.go        code that runs in the simulator calls no function whose result varies,
//	determinism_map_order.go    does not depend on the order of a map,
//	determinism_goroutines.go   and lets no library start goroutines
//	record_reading.go           a node decodes the records of clients only with a budget
//	package_docs.go             every package has a comment, in doc.go
//	terms.go                    names and comments use standard terms
//	terms_storage_mark.go       "mark" has one meaning in node and sim
//	doc_comments.go             the comment on a function or type begins with its name
//	file_names.go               file names are words_with_underscores
//	doc_links.go                the files, pages and headings that documents and code name exist
//	rapid_seeds.go              rapid tests draw the same cases in every run
//	sizes.go                    a file has at most 600 lines, a type at most 80 methods
//	line_length.go              a line has at most 120 columns, except in tables
//	conditions.go               no side effects in if and switch; parentheses where && meets ||
//
// Standard tools check the rest, in `make lint`: depguard which packages may import which
// (.depguard.yaml), golines the wrapping of lines, and vet and staticcheck common mistakes.
//
// Files that build constraints exclude are parsed but have no types. Rules that need types, such
// as the one on map order, do not see them.
package house
