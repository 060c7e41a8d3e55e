package house_test

import (
	"bufio"
	"fmt"
	"os"
	"reflect"
	"strings"
	"sync"
	"testing"

	"odradek/internal/house"
)

var loadModule = sync.OnceValues(func() (*house.Tree, error) { return house.Load("../..") })

func TestTheRepositoryKeepsItsRules(t *testing.T) {
	for _, f := range load(t).Check() {
		t.Error(f)
	}
}

// No file is longer than 600 lines, half of the files are shorter than 150, functions have around
// 7 lines, and at most one in fifty has more than 70. testdata/sizes.txt has the present numbers:
// lower one when the code got below it, and never raise one.
func TestFilesAndFunctionsStaySmall(t *testing.T) {
	have := reflect.ValueOf(load(t).Sizes())
	recorded := recordedSizes(t)
	for i := range have.NumField() {
		name, n := have.Type().Field(i).Name, int(have.Field(i).Int())
		limit, ok := recorded[name]
		if !ok {
			t.Errorf("testdata/sizes.txt lacks %s", name)
		}
		if n > limit {
			t.Errorf("%s is %d, at most %d is allowed", name, n, limit)
		}
		t.Logf("%s is %d of %d", name, n, limit)
	}
}

func TestNoRecordedSizeIsAboveTheGeneralLimits(t *testing.T) {
	limits := map[string]int{"LongestFile": 600, "MedianFile": 150, "MedianFunction": 10, "PerMilleOver70": 20}
	for name, n := range recordedSizes(t) {
		if n > limits[name] {
			t.Errorf("%s is recorded as %d, above %d", name, n, limits[name])
		}
	}
}

func load(t *testing.T) *house.Tree {
	t.Helper()
	tree, err := loadModule()
	if err != nil {
		t.Fatal(err)
	}
	return tree
}

// recordedSizes reads lines of a name and a number.
func recordedSizes(t *testing.T) map[string]int {
	t.Helper()
	f, err := os.Open("testdata/sizes.txt")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	sizes := map[string]int{}
	for lines := bufio.NewScanner(f); lines.Scan(); {
		line := strings.TrimSpace(lines.Text())
		if line == "" || line[0] == '#' {
			continue
		}
		var name string
		var n int
		if _, err := fmt.Sscan(line, &name, &n); err != nil {
			t.Fatalf("%q: %v", line, err)
		}
		sizes[name] = n
	}
	return sizes
}
