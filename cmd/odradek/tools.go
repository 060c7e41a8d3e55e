package main

import (
	"fmt"
	"io"
	"os"

	"odradek/cmd/odradek/internal/console"
	"odradek/cmd/odradek/internal/tools"
	"odradek/node/config"
	"odradek/node/controller"
)

// toolsCmd holds the commands about Kafka's tools. The tools themselves parse their own
// arguments: see findTool.
type toolsCmd struct {
	List       toolsListCmd       `cmd:"" default:"1" help:"List Kafka's tools. Run one with: odradek tools NAME ARGUMENTS."`
	Install    toolsInstallCmd    `cmd:"" help:"Create links to this binary with the names of Kafka's tools."`
	Completion toolsCompletionCmd `cmd:"" help:"Print a script for shell completion of odradek and Kafka's tools."`
	Complete   toolsCompleteCmd   `cmd:"" hidden:""`
}

// findTool returns the tool that a command line names, by its program or by "odradek tools NAME", and
// the arguments for it. It returns nil for other commands.
func findTool(line []string) (_ *tools.Tool, args []string) {
	if len(line) > 2 && line[1] == "tools" && tools.Find(line[0]) == nil {
		line = line[2:]
	}
	return tools.Find(line[0]), line[1:]
}

// toolProcess connects a tool to its streams, and to the commands format and serve.
func toolProcess(stdin io.Reader, stdout, stderr io.Writer) tools.Process {
	return tools.Process{
		Stdin: stdin, Stdout: stdout, Stderr: stderr,
		LoadConfig: loadFormatConfig,
		Format: func(b *config.Broker, f controller.FormatOptions) error {
			_, err := formatDirs(b, f)
			return err
		},
		Serve: func(file string, overrides []string) error {
			return (&serveCmd{Config: file, Override: overrides, announcesLikeKafka: true}).Run()
		},
	}
}

// toolsListCmd prints the names of the tools.
type toolsListCmd struct{}

// Run prints the tools.
func (toolsListCmd) Run() error {
	var rows [][]string
	for _, t := range tools.All() {
		rows = append(rows, []string{t.Name, t.Summary})
	}
	return console.PrintTable(os.Stdout, []string{"TOOL", "PURPOSE"}, rows)
}

// toolsInstallCmd creates the links through which the tools are called.
type toolsInstallCmd struct {
	Dir    string `arg:"" help:"Directory for the links. It is created if necessary."`
	Target string `help:"What the links point to, if not to this binary." placeholder:"PATH"`
	Force  bool   `help:"Replace files of the same names, such as Kafka's own scripts."`
}

// Run creates the links.
func (c *toolsInstallCmd) Run() (err error) {
	if c.Target == "" {
		c.Target, err = os.Executable()
		if err != nil {
			return fmt.Errorf("%w: name this binary with --target", err)
		}
	}
	n, err := tools.Install(c.Dir, c.Target, c.Force)
	if err == nil {
		fmt.Printf("Created %d links to %s in %s.\n", n, c.Target, c.Dir)
	}
	return err
}
