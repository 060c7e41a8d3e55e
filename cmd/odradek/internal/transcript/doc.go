// Package transcript reads and plays the golden files of the command line tools. Only tests use it.
//
//	file --Parse--> []*Step --Player.Play--> result --> compared with the step's, or recorded --Format--> file
//
// A person writes the lines with #, $ and <. The others are recorded from Kafka's tools:
//
//	# a comment
//	$ kafka-topics $B --list | sort     a command with variables, and filters for its output (see Player.filter)
//	< text                              standard input
//	> text                              standard output
//	! text                              standard error, without log lines, stack traces and help
//	exit 1                              the exit code, unless it is 0
//	with Odradek:                       the result with our broker follows, if it is not the same
package transcript
