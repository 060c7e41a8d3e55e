package storage_test

import (
	"errors"
	"path"
	"strings"
	"testing"

	"odradek/node/env"
	"odradek/node/storage"
)

// renamedDirs returns the names that partition directories get when they are deleted and when they
// are set aside as stray.
func renamedDirs(t *testing.T, names ...string) (all []string) {
	t.Helper()
	w := newWorld(1)
	w.onOperation = func(op *env.Disk) {
		if op.Kind == env.Rename {
			all = append(all, path.Base(op.To))
		}
	}
	remove := func(t *env.Task, dir string, id env.UUID) error {
		to, err := storage.RenameToDeleted(t, dir, id, 0)
		return errors.Join(err, t.Do(env.Disk{Kind: env.Remove, Path: to}).Err)
	}
	for _, name := range names {
		for _, f := range []func(*env.Task, string, env.UUID) error{remove, storage.RenameToStray} {
			w.disk.Do(&env.Disk{Kind: env.Mkdir, Path: "d/" + name})
			must(t, w.run(func(t *env.Task) error { return f(t, "d/"+name, env.NewUUID(w.rng)) }, nil))
		}
	}
	left := w.disk.Do(&env.Disk{Kind: env.List, Path: "d"}).Entries
	if len(left) != len(names) || !strings.HasSuffix(left[0].Name, "-stray") {
		t.Fatalf("there is %+v", left)
	}
	return all
}

func TestARenamedDirectoryHasKafkasNameAndItIsNotTooLong(t *testing.T) {
	x := strings.Repeat("x", 249)
	got := renamedDirs(t, "a-b-0", x[:213]+"-7", x[:214]+"-7", x+"-99999")
	for i, want := range []string{
		"a-b-0.*-delete", "a-b-0.*-stray",
		x[:213] + "-7.*-delete", x[:213] + "-7.*-stray",
		x[:213] + "-7.*-delete", x[:214] + "-7.*-stray",
		x[:209] + "-99999.*-delete", x[:210] + "-99999.*-stray",
	} {
		begin, end, _ := strings.Cut(want, "*")
		if len(got[i]) > 255 || len(got[i]) != len(begin)+32+len(end) || !strings.HasPrefix(got[i], begin) ||
			!strings.HasSuffix(got[i], end) {
			t.Errorf("%d bytes: %s, and not %s", len(got[i]), got[i], want)
		}
		if storage.IsDeleted(got[i]) != strings.HasSuffix(want, "-delete") {
			t.Errorf("%s: to be deleted: %v", got[i], storage.IsDeleted(got[i]))
		}
	}
}

func TestADirectoryThatCannotBeRenamedIsReportedAsThat(t *testing.T) {
	w := newWorld(2)
	w.disk.Do(&env.Disk{Kind: env.Mkdir, Path: "d/a-0"})
	w.failWith = func(op *env.Disk) error {
		if op.Kind == env.Rename {
			return &env.IOError{Kind: op.Kind, Path: op.Path, Err: errors.New("operation not permitted")}
		}
		return nil
	}
	err := w.run(func(t *env.Task) error { return storage.RenameToStray(t, "d/a-0", env.NewUUID(w.rng)) }, nil)
	if !errors.Is(err, storage.ErrNotRenamed) || !strings.Contains(err.Error(), "operation not permitted") {
		t.Error(err)
	}
}
