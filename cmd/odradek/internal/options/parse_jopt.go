package options

import "strings"

// ValueError is a value of the wrong kind, or one too many. jopt-simple notices these only when a tool
// uses the value, so they are reported like failures of the tool.
type ValueError string

func (e ValueError) Error() string { return string(e) }

func (v *Values) parseJOpt(args []string) (err error) {
	v.known = v.Command.options(JOpt)
	for len(args) > 0 && err == nil {
		switch word := args[0]; {
		case word == "--":
			v.Operands, args = append(v.Operands, args[1:]...), nil
		case word == "-" || !strings.HasPrefix(word, "-"):
			v.Operands, args = append(v.Operands, word), args[1:]
		default:
			args, err = v.takeJOpt(word, args[1:])
		}
	}
	if err != nil || v.Has("help") {
		return err
	}
	return v.checkJOpt()
}

// takeJOpt records one option, and returns the words after its value.
func (v *Values) takeJOpt(word string, rest []string) ([]string, error) {
	name, value, _ := strings.Cut(strings.TrimPrefix(word[1:], "-"), "=")
	o, ok := find(v.known, name)
	values := v.values[name]
	switch {
	case !ok && word[1] != '-': // read as a cluster of single letters
		return nil, Usagef("%.1s is not a recognized option", name)
	case !ok:
		return nil, Usagef("%s is not a recognized option", name)
	case o.kind == "":
	case strings.Contains(word, "="):
		values = append(values, value)
	case o.hasOptionalValue && !startsWithValue(rest):
	case len(rest) == 0:
		return nil, Usagef("Option %s requires an argument", name)
	default:
		values, rest = append(values, rest[0]), rest[1:]
	}
	v.Set(name, values...)
	return rest, nil
}

func (v *Values) checkJOpt() error {
	for _, o := range v.known {
		switch values := v.values[o.name]; {
		case o.isRequired && !v.Has(o.name):
			return Usagef("Missing required option(s) [%s]", o.name)
		case o.isRepeatable:
		case len(values) > 1:
			return ValueError("Found multiple arguments for option " + o.name + ", but you asked for only one")
		case len(values) == 1 && !o.accepts(values[0]):
			return ValueError("Cannot parse argument '" + values[0] + "' of option " + o.name)
		}
	}
	return nil
}
