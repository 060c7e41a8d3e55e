package options

import (
	"slices"
	"strconv"
	"strings"
)

// Syntax selects the Java library whose rules apply.
type Syntax int

const (
	// JOpt is jopt-simple: one dash is as good as two, and words that are no options are ignored.
	JOpt Syntax = iota
	// Argparse is argparse4j: it has subcommands, names can be abbreviated, and the last value counts.
	Argparse
)

// Command describes the command line of a tool or of a subcommand.
type Command struct {
	Name        string
	Summary     string
	Table       string   // the options, see the package's comment
	AtMostOne   []string // options that exclude each other
	ExactlyOne  []string // the same, but one is required
	Subcommands []*Command
}

// option is a row of the table.
type option struct {
	name, short       string // without dashes; short may be ""
	kind              string // placeholder of the value; "" for a flag
	defaultValue      string
	declaration, help string

	isRequired, isRepeatable, hasOptionalValue, hasManyValues bool
}

// builtIn are the options of all commands.
var builtIn = map[Syntax]string{
	JOpt:     "--help  Print this text.\n--version  Print the version of Kafka that the tool corresponds to.",
	Argparse: "--help -h  Print this text.",
}

func (c *Command) options(s Syntax) (all []option) {
	for row := range strings.Lines(c.Table + "\n" + builtIn[s]) {
		row = strings.TrimSpace(row)
		if row != "" {
			all = append(all, parseRow(row))
		}
	}
	return all
}

func parseRow(row string) option {
	declaration, help, _ := strings.Cut(row, "  ")
	o := option{help: strings.TrimSpace(help)}
	declaration, o.isRequired = strings.CutSuffix(declaration, " required")
	declaration, o.isRepeatable = strings.CutSuffix(declaration, " repeatable")
	o.declaration, o.defaultValue, _ = strings.Cut(declaration, " =")
	for _, word := range strings.Fields(o.declaration) {
		switch {
		case strings.HasPrefix(word, "--"):
			o.name = word[2:]
		case word[0] == '-':
			o.short = word[1:]
		default:
			o.kind = strings.Trim(word, "[<>].")
			o.hasOptionalValue = word[0] == '['
			o.hasManyValues = strings.HasSuffix(word, "...")
		}
	}
	return o
}

// subcommand returns the subcommand of this name, or nil.
func (c *Command) subcommand(name string) *Command {
	if i := slices.Index(c.subcommandNames(), name); i >= 0 {
		return c.Subcommands[i]
	}
	return nil
}

func (c *Command) subcommandNames() (names []string) {
	for _, sub := range c.Subcommands {
		names = append(names, sub.Name)
	}
	return names
}

// find returns the option with a long or short name.
func find(all []option, name string) (_ option, ok bool) {
	for _, o := range all {
		if name != "" && (o.name == name || o.short == name) {
			return o, true
		}
	}
	return option{}, false
}

// String returns the names of the option, as argparse4j's errors have them.
func (o option) String() string { return strings.TrimSuffix("--"+o.name+"/-"+o.short, "/-") }

// choices returns the allowed values; nil if there is no such list.
func (o option) choices() []string {
	if !strings.Contains(o.kind, "|") {
		return nil
	}
	return strings.Split(o.kind, "|")
}

// numberKinds are the placeholders of numbers, with their Java classes.
var numberKinds = map[string]struct {
	class string
	bits  int
}{"short": {"Short", 16}, "int": {"Integer", 32}, "long": {"Long", 64}, "double": {"Double", 64}}

// accepts reports whether a value has the option's kind.
func (o option) accepts(value string) bool {
	if o.kind == "double" {
		return isNumber(value)
	}
	if number, ok := numberKinds[o.kind]; ok {
		_, err := strconv.ParseInt(value, 10, number.bits)
		return err == nil
	}
	return o.choices() == nil || slices.Contains(o.choices(), strings.ToLower(value))
}

func isNumber(word string) bool {
	_, err := strconv.ParseFloat(word, 64)
	return err == nil
}

// startsWithValue reports whether the first of the words cannot be an option.
func startsWithValue(words []string) bool {
	return len(words) > 0 && (!strings.HasPrefix(words[0], "-") || words[0] == "-" || isNumber(words[0]))
}
