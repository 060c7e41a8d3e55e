package objectstore

import (
	"errors"
	"fmt"
	"os"
	"syscall"
	"testing"
	"time"

	"odradek/node/env"
)

func TestAMissingRootIsNotAnEmptyStore(t *testing.T) {
	s := open(t, "file://"+t.TempDir()+"/missing")
	for kind, key := range map[env.StoreKind]string{
		env.GetObject: "a", env.PutObject: "a/b", env.DeleteObject: "a", env.ListObjects: "a/", env.ListPrefixes: "",
	} {
		checkError(t, do(s, env.Store{Kind: kind, Key: key, Len: 1}).Err, env.ErrStoreSetup, "mount")
	}
}

func TestADirectoryWithoutPermissionIsDenied(t *testing.T) {
	for _, err := range []error{syscall.EACCES, syscall.EROFS} {
		checkError(t, directory{t.TempDir()}.translate(nil, err), env.ErrStoreDenied, "read and write")
	}
}

func TestAKeyCannotLeaveTheRoot(t *testing.T) {
	checkError(t, put(open(t, "file://"+t.TempDir()), "../a", "", ""), nil, "invalid key")
}

func TestRemainsOfACrashAreHiddenAndOnlyAWriteChangesTheTree(t *testing.T) {
	root := t.TempDir() + "/"
	s := open(t, "file://"+root)
	must(t, put(s, "a/1", "x", ""))
	old, recent, past := root+tempPrefix+"old", root+tempPrefix+"recent", time.Unix(1e9, 0)
	must(t, os.MkdirAll(root+"empty/empty", 0o755))
	must(t, os.WriteFile(recent, nil, 0o644))
	must(t, os.WriteFile(old, nil, 0o644))
	must(t, os.Chtimes(old, past, past))
	must(t, os.Chtimes(root, past, past))

	objects := do(s, env.Store{Kind: env.ListObjects, Len: 9})
	prefixes := do(s, env.Store{Kind: env.ListPrefixes})
	if got := fmt.Sprint(objects.Names, prefixes.Names); got != "[a/1] [a]" {
		t.Errorf("listed %s", got)
	}
	checkError(t, get(s, "b/1").Err, env.ErrNoObject, "")
	checkError(t, put(s, "a/1", "y", ""), env.ErrCondition, "")
	checkError(t, put(s, "a/1", "y", "wrong"), env.ErrCondition, "")
	checkError(t, put(s, "b/1", "y", "wrong"), env.ErrCondition, "")
	if info, err := os.Stat(root); err != nil || !info.ModTime().Equal(past) {
		t.Errorf("the root was modified (error %v)", err)
	}

	must(t, put(s, "a/2", "x", ""))
	must(t, os.Remove(recent))
	if _, err := os.Stat(old); err == nil {
		t.Error("the old temporary file remains")
	}
}

func TestDeletesRemoveEmptyDirectoriesWithoutFailingPuts(t *testing.T) {
	root := t.TempDir()
	s := open(t, "file://"+root)
	errs := race(func(i int) (err error) {
		key := fmt.Sprint("a/b/", i)
		for range 20 {
			err = errors.Join(err, put(s, key, "x", ""), get(s, key).Err, remove(s, key))
		}
		return err
	})
	must(t, errors.Join(errs...))
	must(t, syscall.Rmdir(root))
}

func TestOtherUsersCannotReadTheObjectsOfADirectory(t *testing.T) {
	defer syscall.Umask(syscall.Umask(0))
	d := directory{t.TempDir()}
	if err := d.put(t.Context(), &env.Store{Key: "metadata/a", Data: []byte("password")}); err != nil {
		t.Fatal(err)
	}
	info, err := os.Stat(d.path("metadata/a"))
	if err != nil || info.Mode().Perm() != 0o640 {
		t.Errorf("the file has the mode %v: %v", info.Mode(), err)
	}
}
