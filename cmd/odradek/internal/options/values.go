package options

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
)

// Values is a parsed command line. Options are named without dashes.
type Values struct {
	Command  *Command // the command or subcommand that was selected
	Given    []string // the options, in their order, with repetitions
	Operands []string // words that belong to no option

	known  []option
	values map[string][]string
}

// UsageError is a wrong command line. Tools print it together with their help.
type UsageError string

func (e UsageError) Error() string { return string(e) }

// Usagef returns a UsageError.
func Usagef(format string, args ...any) error { return UsageError(fmt.Sprintf(format, args...)) }

// Parse parses the arguments of a command. After an error it returns the values found so far.
func Parse(c *Command, s Syntax, args []string) (*Values, error) {
	v := &Values{Command: c, values: map[string][]string{}}
	if s == Argparse {
		return v, v.parseArgparse(c, args)
	}
	return v, v.parseJOpt(args)
}

// Set records an option as given, and replaces its values.
func (v *Values) Set(name string, values ...string) {
	v.Given = append(v.Given, name)
	v.values[name] = values
}

// Has reports whether one of the options was given.
func (v *Values) Has(names ...string) bool { return v.Count(names...) > 0 }

// Count returns how many of the options were given.
func (v *Values) Count(names ...string) int { return len(v.Among(names...)) }

// Among returns those of the options that were given.
func (v *Values) Among(names ...string) (given []string) {
	for _, name := range names {
		if _, ok := v.values[name]; ok {
			given = append(given, name)
		}
	}
	return given
}

// All returns the values of an option, or its default.
func (v *Values) All(name string) []string {
	if o, _ := find(v.known, name); len(v.values[name]) == 0 && o.defaultValue != "" {
		return []string{o.defaultValue}
	}
	return v.values[name]
}

// Text returns the first value of an option, its default, or "".
func (v *Values) Text(name string) string { return cmp.Or(v.All(name)...) }

// Int returns the value of a <short> or <int> option, its default, or 0.
func (v *Values) Int(name string) int32 { return int32(v.Long(name)) }

// Long returns the value of an integer option, its default, or 0.
func (v *Values) Long(name string) int64 {
	n, _ := strconv.ParseInt(v.Text(name), 10, 64) // Parse has checked it
	return n
}

// Double returns the value of a numeric option, its default, or 0.
func (v *Values) Double(name string) float64 {
	x, _ := strconv.ParseFloat(v.Text(name), 64) // Parse has checked it
	return x
}

// Require returns a UsageError if one of the options is missing.
func (v *Values) Require(names ...string) error {
	for _, name := range names {
		if !v.Has(name) {
			return Usagef(`Missing required argument "[%s]"`, name)
		}
	}
	return nil
}

// RequireOne returns a UsageError unless exactly one of the options was given.
func (v *Values) RequireOne(names ...string) error {
	if v.Count(names...) != 1 {
		return Usagef("Exactly one of the following arguments is required: [%s]", strings.Join(names, "], ["))
	}
	return nil
}

// Exclude returns a UsageError if an option was given together with one of the others.
func (v *Values) Exclude(name string, others ...string) error {
	if v.Has(name) && v.Has(others...) {
		return Usagef(`Option "[%s]" can't be used with option "[%s]"`, name, v.Among(others...)[0])
	}
	return nil
}
