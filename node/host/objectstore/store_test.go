package objectstore

import (
	"context"
	"crypto/rand"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"
	"go.uber.org/goleak"
	"pgregory.net/rapid"

	_ "odradek/internal/fixedseed"
	"odradek/node/env"
)

func TestMain(m *testing.M) {
	_ = flag.Set("rapid.checks", "20") // every write syncs; the command line overrides it
	goleak.VerifyTestMain(m)
}

func must(t rapid.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func open(t *testing.T, url string) *Store {
	t.Helper()
	s, err := Open(url)
	must(t, err)
	t.Cleanup(func() { must(t, s.Close()) })
	return s
}

func do(s *Store, op env.Store) env.StoreDone { return s.Do(context.Background(), &op) }

func get(s *Store, key string) env.StoreDone { return do(s, env.Store{Kind: env.GetObject, Key: key}) }

func put(s *Store, key, data, etag string) error {
	return do(s, env.Store{Kind: env.PutObject, Key: key, Data: []byte(data), ETag: etag}).Err
}

func remove(s *Store, key string) error {
	return do(s, env.Store{Kind: env.DeleteObject, Key: key}).Err
}

func eachStore(t *testing.T, test func(*testing.T, *Store)) {
	if url := os.Getenv("ODRADEK_TEST_STORE"); url != "" {
		test(t, open(t, url))
		return
	}
	t.Run("directory", func(t *testing.T) { test(t, open(t, "file://"+t.TempDir())) })
	t.Run("s3", func(t *testing.T) {
		memory := s3mem.New()
		must(t, memory.CreateBucket("bucket"))
		test(t, serve(t, gofakes3.New(memory).Server().ServeHTTP))
	})
}

// model has the contents of objects by key. An ETag in the model is "=" and the content.
type model map[string]string

func (m model) do(op env.Store) (done env.StoreDone) {
	data, exists := m[op.Key]
	switch {
	case op.Kind == env.GetObject && !exists:
		done.Err = env.ErrNoObject
	case op.Kind == env.GetObject && op.Len == 0:
		done.Data = []byte(data)
	case op.Kind == env.GetObject:
		done.Data = []byte(data[min(int(op.Off), len(data)):min(int(op.Off)+op.Len, len(data))])
	case op.Kind == env.PutObject && ((exists && op.ETag != "="+data) || (!exists && op.ETag != "")):
		done.Err = env.ErrCondition
	case op.Kind == env.PutObject:
		m[op.Key] = string(op.Data)
	case op.Kind == env.DeleteObject:
		delete(m, op.Key)
	}
	for _, key := range slices.Sorted(maps.Keys(m)) {
		name, isBelow := strings.CutPrefix(key, op.Key)
		if op.Kind == env.ListObjects && isBelow && name > op.After && len(done.Names) < op.Len {
			done.Names, done.Sizes = append(done.Names, name), append(done.Sizes, int64(len(m[key])))
		}
		if dir, _, ok := strings.Cut(name, "/"); op.Kind == env.ListPrefixes && isBelow && ok {
			done.Names = append(done.Names, dir)
		}
	}
	slices.Sort(done.Names)
	done.Names = slices.Compact(done.Names)
	return done
}

func draw[T any](t *rapid.T, label string, values ...T) T {
	return rapid.SampledFrom(values).Draw(t, label)
}

func TestContractAStoreBehavesLikeAMap(t *testing.T) {
	keys := []string{"a/1", "a-1/1", "a/2", "a/b/1", "c +%"}
	isExternal := os.Getenv("ODRADEK_TEST_STORE") != "" // it may differ as SeaweedFS does: see doc.go
	if isExternal {
		keys[1] = "b-1/1"
	}
	eachStore(t, func(t *testing.T, s *Store) {
		rapid.Check(t, func(t *rapid.T) {
			root := rand.Text() + "/"
			m := model{}
			etags := map[string]string{"": "", "wrong": `"0123"`} // of the store, by those of the model
			for range 12 {
				op := env.Store{Kind: draw(t, "kind",
					env.PutObject, env.PutObject, env.GetObject, env.ListObjects, env.ListPrefixes, env.DeleteObject)}
				op.Key = root + draw(t, "key", keys...)
				switch op.Kind {
				case env.PutObject:
					op.Data = []byte(draw(t, "data", "01234", "x", ""))
					op.ETag = draw(t, "etag", append([]string{""}, slices.Sorted(maps.Keys(etags))...)...)
				case env.GetObject:
					op.Off = draw[int64](t, "off", 0, 1, 5, 6)
					op.Len = draw(t, "len", 2, 0, 9)
				case env.ListObjects, env.ListPrefixes:
					op.Key = root + draw(t, "dir", "", "a/", "none/")
					op.After = draw(t, "after", "", "1", "a/1", "a/b/0")
					op.Len = draw(t, "len", 2000, 1, 2)
				}
				want := m.do(op)
				op.ETag = etags[op.ETag]
				got := do(s, op)
				if isExternal && op.Kind == env.ListPrefixes {
					got.Names = slices.DeleteFunc(got.Names, func(name string) bool {
						return len(do(s, env.Store{Kind: env.ListObjects, Key: op.Key + name + "/", Len: 1}).Names) == 0
					})
				}
				if !errors.Is(got.Err, want.Err) || !slices.Equal(got.Data, want.Data) ||
					!slices.Equal(got.Names, want.Names) || !slices.Equal(got.Sizes, want.Sizes) ||
					(op.Len > 0 && got.ETag != "") {
					t.Fatalf("%+v: got %+v, want %+v", op, got, want)
				}
				if op.Kind == env.PutObject && got.Err == nil {
					etags["="+string(op.Data)] = get(s, op.Key).ETag
				}
			}
		})
	})
}

// race calls f from eight goroutines and returns their errors.
func race(f func(i int) error) []error {
	errs := make([]error, 8)
	var group sync.WaitGroup
	for i := range errs {
		group.Go(func() { errs[i] = f(i) })
	}
	group.Wait()
	return errs
}

func TestContractOneOfManyConditionalWritersWins(t *testing.T) {
	eachStore(t, func(t *testing.T, s *Store) {
		for range 3 {
			key, etag := rand.Text()+"/a/1", ""
			for round := range 2 {
				errs := race(func(i int) error { return put(s, key, fmt.Sprint(round, i), etag) })
				winner := slices.Index(errs, nil)
				got := get(s, key)
				errs = slices.DeleteFunc(errs, func(err error) bool { return errors.Is(err, env.ErrCondition) })
				if len(errs) != 1 || string(got.Data) != fmt.Sprint(round, winner) {
					t.Fatalf("round %d: results %v, the object is %+v", round, errs, got)
				}
				etag = got.ETag
			}
		}
	})
}

func TestContractALargeObjectIsReadInRanges(t *testing.T) {
	data := make([]byte, 16<<20)
	rand.Read(data)
	eachStore(t, func(t *testing.T, s *Store) {
		key := rand.Text()
		must(t, put(s, key, string(data), ""))
		got := do(s, env.Store{Kind: env.GetObject, Key: key, Off: 8e6, Len: 1e6})
		if !slices.Equal(got.Data, data[8e6:9e6]) || cap(got.Data) != 1e6 {
			t.Errorf("got %d wrong bytes, error %v", cap(got.Data), got.Err)
		}
		must(t, remove(s, key))
	})
}

func TestAnInvalidURLIsRejectedButNotQuoted(t *testing.T) {
	for url, want := range map[string]string{
		"/HIDDEN":                           "scheme",
		"file://HIDDEN/a":                   "absolute",
		"file:HIDDEN":                       "absolute",
		"file:///a/%2e%2e/HIDDEN":           "..",
		"file:///a?HIDDEN":                  "parameters",
		"s3://a:HIDDEN@b":                   "credentials",
		"s3://a:HIDDEN/x@b":                 "malformed",
		"s3://host:9000/b":                  "bucket",
		"s3://b#HIDDEN":                     "fragment",
		"s3://b?HIDDEN":                     "unknown",
		"s3://b?region=":                    "region",
		"s3://b?region=a&region=b":          "repeats",
		"s3://b?path-style=HIDDEN":          "true or false",
		"s3://b?endpoint=http://a:HIDDEN@c": "endpoint",
	} {
		_, err := Open(url)
		if text := fmt.Sprint(err); !strings.Contains(text, want) || strings.Contains(text, "HIDDEN") {
			t.Errorf("%s: got %q, want %q", url, text, want)
		}
	}
}
