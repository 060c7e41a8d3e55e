package engine

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
)

// imageRoot is the file tree of the image.
const imageRoot = "/run/image"

// imageConfig is what a Containerfile sets besides files.
type imageConfig struct {
	user                  string
	env, volumes, command []string
}

var image imageConfig

// baseImage creates the equivalent of the image busybox in $1.
const baseImage = `mkdir "$1"; cd "$1"; mkdir bin dev etc proc; mkdir -m 1777 tmp
cp "$(command -v busybox)" bin/; for name in $(busybox --list); do [ -e "bin/$name" ] || ln -s busybox "bin/$name"; done
mknod -m 666 dev/null c 1 3; mknod -m 666 dev/urandom c 1 9
echo root:x:0:0::/:/bin/sh >etc/passwd; echo root:x:0: >etc/group; touch etc/hosts`

// build carries out the last stage of the Containerfile.
func (c *imageConfig) build() error {
	data, err := os.ReadFile(repository + "/Containerfile")
	if err != nil {
		return err
	}
	text := strings.ReplaceAll(string(data), "\\\n", "")
	for line := range strings.Lines(text[strings.LastIndex(text, "\nFROM ")+1:]) {
		instruction, args, _ := strings.Cut(strings.TrimSpace(line), " ")
		if err := c.apply(instruction, args); err != nil {
			return fmt.Errorf("build the image: %s %s: %w", instruction, args, err)
		}
	}
	return nil
}

func (c *imageConfig) apply(instruction, args string) error {
	switch instruction {
	case "", "#", "LABEL", "EXPOSE":
	case "FROM":
		return shell(baseImage, imageRoot)
	case "COPY":
		return copyIntoImage(strings.Fields(args))
	case "RUN":
		return shell(`unshare --mount-proc="$1/proc" chroot "$1" /bin/env -i PATH=/usr/bin:/bin sh -c "$2"`,
			imageRoot, args)
	case "ENV":
		c.env = append(c.env, strings.Fields(args)...)
	case "USER":
		c.user = args
	case "VOLUME":
		return json.Unmarshal([]byte(args), &c.volumes)
	case "CMD":
		return json.Unmarshal([]byte(args), &c.command)
	default:
		return errors.ErrUnsupported
	}
	return nil
}

// copyIntoImage carries out a COPY into a directory. The host stands in for the stage "build".
func copyIntoImage(args []string) error {
	from, sources, target := repository+"/", args[:len(args)-1], args[len(args)-1]
	if sources[0] == "--from=build" {
		from, sources = "", sources[1:]
	}
	for _, source := range sources {
		if source == "/odradek" {
			source = binary
		} else if strings.HasSuffix(source, "/") {
			source += "."
		}
		if err := shell(`mkdir -p "$2"; cp -RL "$1" "$2"`, from+source, imageRoot+target); err != nil {
			return err
		}
	}
	return nil
}

// NewVolume returns a directory of the host that is a copy of one in the image, with its owner. It
// is removed at the end of the test.
func NewVolume(t *testing.T, path string) string {
	t.Helper()
	skipIfUnavailable(t)
	dir, err := os.MkdirTemp("/run", "volume-")
	must(t, err)
	t.Cleanup(func() { must(t, os.RemoveAll(dir)) })
	must(t, shell(`cp -aT "$1" "$2"`, imageRoot+path, dir))
	return dir
}
