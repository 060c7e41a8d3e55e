package tools

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"

	"odradek/cmd/odradek/internal/options"
)

var serverStartCommand = options.Command{
	Name: "kafka-server-start", Summary: "Run a node: [-daemon] server.properties [--override key=value]...", Table: `
	--daemon                           Run in the background, and log to $LOG_DIR/kafkaServer.out.
	--override <key=value> repeatable  A property that replaces that of the file.`,
}

var serverStartTool = Tool{Command: serverStartCommand, run: startServer, isShellScript: true}

func startServer(c *call) error {
	_, err := options.Parse(c.Command, options.JOpt, c.args)
	switch {
	case len(c.args) == 0:
		c.printf("USAGE: %s [-daemon] server.properties [--override property=value]*\n", os.Args[0])
		return errReported
	case err != nil:
		return err
	case c.Has("version"):
		c.println(kafkaVersion)
		return nil
	case c.Has("help") || len(c.Operands) == 0 || c.Operands[0] == "":
		return options.UsageError(c.Command.Summary)
	case len(c.Operands) > 1:
		return options.Usagef("Found non argument parameters: %s", join(c.Operands[1:], ","))
	case c.Has("daemon"):
		return startDaemon(c)
	}
	return c.Serve(c.Operands[0], c.All("override"))
}

// startDaemon starts this tool again in a session of its own, and does not wait for it.
func startDaemon(c *call) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	log, err := createDaemonLog()
	if err != nil {
		return fmt.Errorf("%w: set LOG_DIR to a directory for the output of the node", err)
	}
	args := []string{c.tool.Name, c.Operands[0]}
	for _, pair := range c.All("override") {
		args = append(args, "--override", pair)
	}
	daemon := exec.Cmd{
		Path: self, Args: args, Stdout: log, Stderr: log, SysProcAttr: &syscall.SysProcAttr{Setsid: true},
	}
	return errors.Join(daemon.Start(), log.Close())
}

// createDaemonLog creates kafkaServer.out in $LOG_DIR, or in "logs" beside the directory of the tool.
func createDaemonLog() (*os.File, error) {
	program, _ := exec.LookPath(os.Args[0]) // "": relative to the working directory
	dir := cmp.Or(os.Getenv("LOG_DIR"), filepath.Join(filepath.Dir(program), "..", "logs"))
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	return os.Create(filepath.Join(dir, "kafkaServer.out"))
}
