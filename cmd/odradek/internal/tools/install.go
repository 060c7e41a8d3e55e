package tools

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// Install creates links to target in dir, for each tool with and without ".sh", and returns their number.
// Links to a binary of the same name are replaced. Other files, such as Kafka's own scripts, are
// replaced only with force; otherwise nothing is changed.
func Install(dir, target string, force bool) (int, error) {
	var links []string
	for _, t := range All() {
		links = append(links, filepath.Join(dir, t.Name), filepath.Join(dir, t.Name+".sh"))
	}
	if i := slices.IndexFunc(links, func(link string) bool { return isForeign(link, target) }); i >= 0 && !force {
		return 0, fmt.Errorf(
			"%s exists and is not a link to %s: choose another directory, or use --force to replace it",
			links[i], filepath.Base(target))
	}
	err := os.MkdirAll(dir, 0o755)
	for i := 0; err == nil && i < len(links); i++ {
		err = cmp.Or(ignore(os.Remove(links[i]), fs.ErrNotExist), os.Symlink(target, links[i]))
	}
	return len(links), err
}

// isForeign reports whether a file exists that Install did not create.
func isForeign(link, target string) bool {
	_, err := os.Lstat(link)
	old, _ := os.Readlink(link) // "" for other files
	return err == nil && filepath.Base(old) != filepath.Base(target)
}
