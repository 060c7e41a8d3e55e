// Command explore searches for failures with seeds that have not run before, and keeps the record of the search.
// Run it in the root of the repository:
//
//	go run ./sim/explore run TIME                          what `make explore` does
//	go run ./sim/explore add COMMIT RESULTS.json [FLAGS]   records a sweep with --keep-going --json, and these flags
//	go run ./sim/explore gate                              the seeds of `make qualify`; it can be resumed
//	go run ./sim/explore plot                              draws the plot again, after the record was edited
//
// Each sweep is a process of bin/odradek, and becomes a line of the record:
//
//	docs/evaluate/search.txt --an unused range--> odradek sim --keep-going --json --> search.txt --> search.svg
//
// An alarm is a seed that failed. It may show a bug of the node, or one of a check.
package main
