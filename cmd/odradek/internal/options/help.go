package options

import (
	"fmt"
	"strings"
	"text/tabwriter"
)

// Help returns the options and subcommands of a command as a table.
func (c *Command) Help(s Syntax) string {
	var text strings.Builder
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprint(table, "Option\tDescription\n------\t-----------\n")
	for _, o := range c.options(s) {
		fmt.Fprintf(table, "%s\t%s\n", o.shortDeclaration(), o.description())
	}
	if c.Subcommands != nil {
		fmt.Fprint(table, "\nCommand\tDescription\n-------\t-----------\n")
	}
	for _, sub := range c.Subcommands {
		fmt.Fprintf(table, "%s\t%s\n", sub.Name, sub.Summary)
	}
	_ = table.Flush() // a strings.Builder does not fail
	return text.String()
}

// shortDeclaration leaves out the choices, which would widen the column.
func (o option) shortDeclaration() string {
	if o.choices() != nil {
		return strings.Replace(o.declaration, o.kind, "value", 1)
	}
	return o.declaration
}

func (o option) description() string {
	text := o.help
	if o.choices() != nil {
		text += " One of " + strings.Join(o.choices(), ", ") + "."
	}
	if o.isRequired {
		text += " Required."
	}
	if o.isRepeatable {
		text += " Repeatable."
	}
	if o.defaultValue != "" {
		text += " Default: " + o.defaultValue + "."
	}
	return text
}
