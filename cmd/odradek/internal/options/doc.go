// Package options parses command lines like the two Java libraries that Kafka's tools use,
// with their error messages. One table describes the options of a command:
//
//	                  .--Parse-----> Values
//	Command.Table ----+--Help------> text for --help
//	                  '--Complete--> candidates for the shell
//
// A row has a declaration, two or more blanks, and a help text:
//
//	--list                      a flag
//	--config -c <file>          with a short name and a value
//	--partitions <int>          <short>, <int>, <long> and <double> are checked
//	--acks <0|1|-1>             one of these values
//	--state [<states>]          the value is optional
//	--property <key=value>...   one or more values
//	--timeout <long> =30000     with a default
//	--topic <name> required     must be given
//	--group <name> repeatable   may be given several times
package options
