package main

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/alecthomas/kong"

	"odradek/cmd/odradek/internal/console"
	"odradek/cmd/odradek/internal/options"
	"odradek/cmd/odradek/internal/tools"
)

// toolsCompletionCmd prints a script that makes a shell call toolsCompleteCmd.
type toolsCompletionCmd struct {
	Shell string `arg:"" enum:"bash,zsh,fish" help:"The shell: bash, zsh or fish."`
}

// completionScripts are formats for the path of this binary and the names of the programs.
var completionScripts = map[string]string{
	"bash": `_odradek() { COMPREPLY=($(%s tools complete -- "${COMP_LINE:0:COMP_POINT}")); }
complete -o default -F _odradek %s
`,
	"zsh": `(( $+functions[compdef] )) || { autoload -Uz compinit && compinit }
_odradek() { compadd -- $(%s tools complete -- "${words[1,CURRENT]}") || _files }
compdef _odradek %s
`,
	"fish": `function __odradek; %s tools complete -- (commandline -cp | string collect); end
for name in %s; complete -c $name -a '(__odradek)'; end
`,
}

// Run prints the script.
func (c *toolsCompletionCmd) Run() error {
	self, err := os.Executable()
	if err == nil {
		self, err = filepath.EvalSymlinks(self)
	}
	if err != nil {
		return err
	}
	names := "odradek"
	for _, t := range tools.All() {
		names += " " + t.Name + " " + t.Name + ".sh"
	}
	_, err = fmt.Printf(completionScripts[c.Shell], console.ShellQuote(self), names)
	return err
}

// toolsCompleteCmd prints the candidates for the last word of a command line.
type toolsCompleteCmd struct {
	Line string `arg:""`
}

// Run prints one candidate on each line.
func (c *toolsCompleteCmd) Run(ctx *kong.Context) error {
	cut := strings.LastIndexAny(c.Line, " \t") + 1
	before, prefix := strings.Fields(c.Line[:cut]), c.Line[cut:]
	if len(before) == 0 {
		return nil
	}
	candidates := describeCommand(ctx.Model.Node).Complete(options.Argparse, before[1:], prefix)
	if t, args := findTool(before); t != nil {
		candidates = t.Complete(t.Syntax, args, prefix)
	}
	for _, word := range candidates {
		fmt.Println(word)
	}
	return nil
}

// describeCommand returns the flags and subcommands of one of odradek's own commands.
func describeCommand(n *kong.Node) *options.Command {
	c := &options.Command{Name: n.Name}
	for _, f := range n.Flags {
		switch {
		case f.Hidden || f.Name == "help":
		case f.IsBool():
			c.Table += "\n--" + f.Name
		default:
			c.Table += fmt.Sprintf("\n--%s <%s>", f.Name, cmp.Or(strings.Join(f.EnumSlice(), "|"), "value"))
		}
	}
	for _, child := range n.Children {
		if !child.Hidden {
			c.Subcommands = append(c.Subcommands, describeCommand(child))
		}
	}
	if n.Name == "tools" {
		for _, t := range tools.All() {
			c.Subcommands = append(c.Subcommands, &t.Command)
		}
	}
	return c
}
