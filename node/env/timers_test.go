package env

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"
)

// Timers with keys and timers with handles fire in one order. A handle whose timer is gone removes no other
// timer, although their memory is shared.
func TestTimersWithKeysAndHandlesMatchAList(t *testing.T) {
	type entry struct {
		key, handle int // handle is -1 for a timer from Set
		at          time.Duration
	}
	rapid.Check(t, func(t *rapid.T) {
		var timers Timers[int]
		var list []entry
		handles := []TimerHandle[int]{{}}
		draw := func(n int) int { return rapid.IntRange(0, n-1).Draw(t, "number") }
		dropKey := func(key int) {
			list = slices.DeleteFunc(list, func(e entry) bool { return e.key == key && e.handle < 0 })
		}
		t.Repeat(map[string]func(*rapid.T){
			"set": func(*rapid.T) {
				e := entry{draw(4), -1, time.Duration(draw(4))}
				timers.Set(e.key, e.at)
				dropKey(e.key)
				list = append(list, e)
			},
			"cancel": func(*rapid.T) {
				key := draw(4)
				timers.Cancel(key)
				dropKey(key)
			},
			"add": func(*rapid.T) {
				e := entry{draw(4), len(handles), time.Duration(draw(4))}
				handles, list = append(handles, timers.Add(e.key, e.at)), append(list, e)
			},
			"remove": func(*rapid.T) {
				i := draw(len(handles))
				timers.Remove(handles[i])
				list = slices.DeleteFunc(list, func(e entry) bool { return e.handle == i })
			},
			"pop": func(t *rapid.T) {
				slices.SortStableFunc(list, func(a, b entry) int { return cmp.Compare(a.at, b.at) })
				key, due := timers.Pop(time.Hour)
				if due != (len(list) > 0) || (due && key != list[0].key) {
					t.Fatalf("got %d, %v from %v", key, due, list)
				}
				list = list[min(1, len(list)):]
			},
		})
	})
}
