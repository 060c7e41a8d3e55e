package main

import (
	"errors"
	"fmt"
	"io"
	"os"

	"odradek/checker"
	"odradek/checker/report"
	"odradek/cmd/odradek/internal/console"
)

// checkCmd checks a recorded history of client operations.
type checkCmd struct {
	History   string `arg:"" help:"File with the history; - for standard input."`
	Format    string `help:"Format of the history: ${enum}. lines: written by sim --history; jepsen: EDN of Jepsen's Kafka workload; auto: detected." enum:"auto,lines,jepsen" default:"auto"`
	Options   string `help:"Options of the checker, in addition to those in the file: words such as end-may-lag, retention, markers=* or allow=none. See checker/README.md." placeholder:"WORDS"`
	Porcupine bool   `help:"Also check windows of each partition with Porcupine."`
	Report    string `help:"Write an HTML report to this file; empty for none." default:"report.html" placeholder:"FILE"`
}

// Help returns the text of --help above the flags.
func (*checkCmd) Help() string {
	return `A history lists what clients sent and received. It is valid if a correct log can explain it: no acknowledged
record is lost, repeated or reordered, and no aborted one is read.

Examples:

  odradek sim --seed 71 --history seed71.jsonl && odradek check seed71.jsonl
  odradek check store/latest/history.edn              from Jepsen or Maelstrom
  odradek check history.edn --options allow=none      also what Kafka's transactions allow

Exit codes:

  0  the history is valid
  1  it is invalid
  2  it cannot be read`
}

// Exit codes of the check command besides 0.
const (
	exitInvalidHistory    = 1
	exitUnreadableHistory = 2
)

// Run reads the history, checks it, and prints the result. It exits with 1 if the history is
// invalid and with 2 if it cannot be read.
func (c *checkCmd) Run() error {
	h, o, err := c.readHistory()
	if err != nil {
		return exitError{exitUnreadableHistory, fmt.Sprintf("%s: %v", c.History, err)}
	}
	judge := checker.Check
	if c.Porcupine {
		judge = checker.CheckWithPorcupine
	}
	r := judge(h, o)
	fmt.Println(r)
	err = writeFile(c.Report, func(out io.Writer) error {
		return report.Write(out, report.Run{Result: r, Command: c.command()})
	})
	if err != nil {
		return exitError{exitUnreadableHistory, fmt.Sprintf("report: %v", err)}
	}
	if !r.Valid() {
		return exitError{exitInvalidHistory, "the history is invalid"}
	}
	return nil
}

// command returns the command that repeats the check.
func (c *checkCmd) command() string {
	text := fmt.Sprintf("%s check %s", os.Args[0], console.ShellQuote(c.History))
	if c.Format != string(checker.AutoFormat) {
		text += " --format " + c.Format
	}
	if c.Options != "" {
		text += " --options " + console.ShellQuote(c.Options)
	}
	if c.Porcupine {
		text += " --porcupine"
	}
	return text
}

func (c *checkCmd) readHistory() (*checker.History, checker.Options, error) {
	in := io.ReadCloser(os.Stdin)
	if c.History != "-" {
		f, err := os.Open(c.History)
		if err != nil {
			return nil, checker.Options{}, err
		}
		in = f
	}
	defer in.Close()
	h, o, err := checker.Read(in, checker.Format(c.Format))
	if err == nil && h.Len() == 0 {
		err = errors.New("the history has no operations")
	}
	if err == nil {
		o, err = checker.ParseOptions(c.Options, o)
	}
	return h, o, err
}
