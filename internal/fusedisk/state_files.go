package fusedisk

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
)

// Load returns a file system with the contents of a directory, all of it durable.
func Load(dir string) (*State, error) {
	s := NewState()
	dirs := map[string]Inode{".": Root}
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		op := Op{Kind: Create, Inode: s.lastInode + 1, Mode: info.Mode(), Time: info.ModTime()}
		op.To = Entry{dirs[path.Dir(name)], entry.Name()}
		switch {
		case entry.IsDir():
			dirs[name] = op.Inode
		case entry.Type() == fs.ModeSymlink:
			var target string
			target, err = os.Readlink(filepath.Join(dir, name))
			op.Data = []byte(target)
		default:
			op.Data, err = os.ReadFile(filepath.Join(dir, name))
		}
		s.Apply(op)
		return err
	})
	return s.After(Cut{Data: LoseNone, Names: LoseNone}), err
}

// Save writes the files, as programs see them, into a directory that is empty or does not exist.
func (s *State) Save(dir string) error {
	err := os.MkdirAll(dir, 0o755)
	saved := map[*inode]string{}
	s.walk(Root, "", func(name string, n *inode) {
		name = filepath.Join(dir, name)
		if first, found := saved[n]; found {
			err = cmp.Or(err, os.Link(first, name))
			return
		}
		saved[n] = name
		err = cmp.Or(err, n.save(name))
	})
	return err
}

func (n *inode) save(name string) error {
	switch n.mode.Type() {
	case fs.ModeDir:
		return os.Mkdir(name, n.mode.Perm())
	case fs.ModeSymlink:
		return os.Symlink(string(n.data.bytes()), name)
	}
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, n.mode.Perm())
	if err != nil {
		return err
	}
	for number, page := range n.data.pages {
		_, failed := f.WriteAt(page[:], number*pageBytes)
		err = cmp.Or(err, failed)
	}
	return errors.Join(err, f.Truncate(n.data.size), f.Close(), os.Chtimes(name, n.modified, n.modified))
}

// Files returns the data of all files by their paths, as programs see it. The path of a directory ends with a slash.
func (s *State) Files() map[string][]byte {
	files := map[string][]byte{}
	s.walk(Root, "", func(name string, n *inode) {
		if n.mode.IsDir() {
			name += "/"
		}
		files[name] = n.data.bytes()
	})
	return files
}
