package options

import (
	"cmp"
	"slices"
	"strings"
)

// parseArgparse reads the options of a command, and then its subcommand. It stops at --help and --version.
func (v *Values) parseArgparse(c *Command, args []string) (err error) {
	own := c.options(Argparse)
	v.Command, v.known = c, append(v.known, own...)
	for len(args) > 0 && !startsWithValue(args) {
		args, err = v.takeArgparse(own, args[0], args[1:])
		if err != nil || v.Has("help", "version") {
			return err
		}
	}
	switch {
	case len(args) > 0 && c.Subcommands == nil:
		return Usagef("unrecognized arguments: '%s'", strings.Join(args, " "))
	case len(args) > 0:
		return cmp.Or(v.checkRequired(c, own), v.parseSubcommand(c, args))
	case c.Subcommands != nil:
		return Usagef("too few arguments")
	}
	return v.checkRequired(c, own)
}

func (v *Values) parseSubcommand(c *Command, args []string) error {
	switch found := expand(args[0], c.subcommandNames()); len(found) {
	case 0:
		return Usagef("invalid choice: '%s' (choose from '%s')", args[0], strings.Join(c.subcommandNames(), "', '"))
	case 1:
		return v.parseArgparse(c.subcommand(found[0]), args[1:])
	default:
		return Usagef("ambiguous command: %s could match %s", args[0], strings.Join(found, ", "))
	}
}

// expand returns the names that a word stands for: itself, or those that it abbreviates.
func expand(word string, names []string) []string {
	if slices.Contains(names, word) {
		return []string{word}
	}
	return withPrefix(word, names)
}

// takeArgparse records one option, and returns the words after its values.
func (v *Values) takeArgparse(own []option, word string, rest []string) ([]string, error) {
	o, values, err := resolve(own, word)
	if err != nil {
		return nil, err
	}
	if o.kind == "" && len(values) > 0 && word[1] != '-' { // -gs is -g -s
		values, rest = nil, append([]string{"-" + values[0]}, rest...)
	}
	for o.kind != "" && startsWithValue(rest) && (len(values) == 0 || o.hasManyValues) {
		values, rest = append(values, rest[0]), rest[1:]
	}
	if err := cmp.Or(v.checkExclusive(o), o.checkValues(values)); err != nil {
		return nil, Usagef("argument %s: %v", o, err)
	}
	if o.isRepeatable {
		values = append(v.values[o.name], values...)
	}
	v.Set(o.name, values...)
	return rest, nil
}

// resolve returns the option of a word, and the value that is part of the word: --name=value or -nvalue.
func resolve(own []option, word string) (_ option, values []string, _ error) {
	name, value, hasValue := strings.Cut(word, "=")
	found := expand(name, longNames(own))
	if o, ok := find(own, word[1:2]); ok {
		found, value, hasValue = []string{"--" + o.name}, strings.TrimPrefix(word[2:], "="), len(word) > 2
	}
	switch {
	case len(found) == 0:
		return option{}, nil, Usagef("unrecognized arguments: '%s'", word)
	case len(found) > 1:
		return option{}, nil, Usagef("ambiguous option: %s could match %s", name, strings.Join(found, ", "))
	case hasValue:
		values = []string{value}
	}
	o, _ := find(own, found[0][2:])
	return o, values, nil
}

func (o option) checkValues(values []string) error {
	switch {
	case o.kind == "" && len(values) > 0:
		return Usagef("ignore implicit argument '%s'", values[0])
	case o.kind != "" && len(values) == 0:
		return Usagef("expected one argument")
	case o.kind == "" || o.accepts(values[0]):
		return nil
	case o.choices() != nil:
		return Usagef("invalid choice: '%s' (choose from {%s})", values[0], strings.Join(o.choices(), ","))
	}
	return Usagef(`could not convert '%s' to %s (For input string: "%[1]s")`, values[0], numberKinds[o.kind].class)
}

func (v *Values) checkExclusive(o option) error {
	for _, group := range [][]string{v.Command.AtMostOne, v.Command.ExactlyOne} {
		if slices.Contains(group, o.name) && v.Has(group...) && !v.Has(o.name) {
			other, _ := find(v.known, v.Among(group...)[0])
			return Usagef("not allowed with argument %s", other)
		}
	}
	return nil
}

func (v *Values) checkRequired(c *Command, own []option) error {
	var group []string
	for _, o := range own {
		if o.isRequired && !v.Has(o.name) {
			return Usagef("argument %s is required", o)
		}
		if slices.Contains(c.ExactlyOne, o.name) {
			group = append(group, o.String())
		}
	}
	if group != nil && !v.Has(c.ExactlyOne...) {
		return Usagef("one of the arguments %s is required", strings.Join(group, " "))
	}
	return nil
}
