package invariant

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// notStored lists, by type, the fields of coordinators that do not follow from their logs. All other fields are
// compared, and so is a new one until it is listed here.
var notStored = map[string]string{
	"broker.groupMachine": "service replica",

	"group.Coordinator":     "SeesTopic config topics rand timers isLoaded regexLookups targetQueue now out room",
	"group.offsetStore":     "lastPosition",
	"group.committedOffset": "position",
	"group.pendingOffsets":  "producers",
	"group.sizes":           "resized",
	"group.subscriptions":   "catalog names",
	"group.consumerGroup": "c removedSinceTarget hasLoadedTarget checkedTopics lookup waitsForTarget " +
		"isTargetTooLarge rejoinRequested",
	"group.shareGroups": "c deletedEpoch byTopic",
	"group.shareGroup":  "c checkedTopics operation needsCheck lastStateEpoch",
	"group.classicGroup": "c initialRebalance needsRebalance joinOrder protocolSupport awaitingJoin " +
		"pendingJoinMembers pendingSyncMembers remainingDelay newMemberAdded memberBytes",
	"group.classicMember": "element protocolType protocols size pendingJoin pendingSync isNew",

	"txn.Coordinator": "config cluster epoch timers byUpdate resized now out records",
	"txn.transaction": "requestedEpoch pendingMarkers addedProducers waiting element",

	"state.Coordinator":    "config cluster bySnapshot cleanup now out room",
	"state.sharePartition": "snapshotOffset element",
}

// comparison compares the state of a running coordinator with one that was loaded. It reads unexported fields.
type comparison struct {
	values int // that it has compared
	fields map[reflect.Type][]int
}

// between describes the first difference between two values, or returns "".
func (c *comparison) between(running, loaded any) string {
	if text := c.difference(reflect.ValueOf(running), reflect.ValueOf(loaded)); text != "" {
		return fmt.Sprintf("%T%s", running, text)
	}
	return ""
}

// difference returns the path to the first difference, with both values. One value may be missing.
func (c *comparison) difference(running, loaded reflect.Value) string {
	c.values++
	running, loaded = contentOf(running), contentOf(loaded)
	switch {
	case isUnstoredGroup(running, loaded), !running.IsValid() && !loaded.IsValid():
		return ""
	case !loaded.IsValid():
		return " is missing"
	case !running.IsValid():
		return " exists, but did not before"
	case running.Type() != loaded.Type():
		return fmt.Sprintf(" is a %v instead of a %v", loaded.Type(), running.Type())
	}
	switch running.Kind() {
	case reflect.Struct:
		return c.differenceOfFields(running, loaded)
	case reflect.Map:
		return c.differenceOfEntries(running, loaded)
	case reflect.Slice:
		return c.differenceOfElements(running, loaded)
	}
	if !running.Equal(loaded) {
		return fmt.Sprintf(" is %.200s instead of %.200s", fmt.Sprint(loaded), fmt.Sprint(running))
	}
	return ""
}

// contentOf follows pointers and interfaces. For nil it returns the zero Value.
func contentOf(v reflect.Value) reflect.Value {
	for v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	return v
}

// isUnstoredGroup reports whether the log need not have the state of a classic group: it is in a rebalance, or it is
// empty and never had a record.
func isUnstoredGroup(running, loaded reflect.Value) bool {
	const empty, stable = 0, 3
	if running.Kind() != reflect.Struct || running.Type().String() != "group.classicGroup" {
		return false
	}
	state := running.FieldByName("state").Uint()
	if !loaded.IsValid() {
		return state != stable
	}
	return loaded.Type() == running.Type() && state != stable && state != empty
}

func (c *comparison) differenceOfFields(running, loaded reflect.Value) string {
	for _, i := range c.storedFields(running.Type()) {
		if text := c.difference(running.Field(i), loaded.Field(i)); text != "" {
			return "." + running.Type().Field(i).Name + text
		}
	}
	return ""
}

// storedFields returns the indexes of the fields of a struct that are compared.
func (c *comparison) storedFields(t reflect.Type) []int {
	stored, isKnown := c.fields[t]
	if isKnown {
		return stored
	}
	skipped := strings.Fields(notStored[t.String()])
	for i := range t.NumField() {
		if !slices.Contains(skipped, t.Field(i).Name) {
			stored = append(stored, i)
		}
	}
	c.fields[t] = stored
	return stored
}

// differenceOfEntries compares maps, in the order of their keys.
func (c *comparison) differenceOfEntries(running, loaded reflect.Value) string {
	for _, key := range sortedKeys(running) {
		if text := c.difference(running.MapIndex(key), loaded.MapIndex(key)); text != "" {
			return fmt.Sprintf("[%.200q]%s", fmt.Sprint(key), text)
		}
	}
	for _, key := range sortedKeys(loaded) {
		c.values++
		if !running.MapIndex(key).IsValid() {
			return fmt.Sprintf("[%.200q] exists, but did not before", fmt.Sprint(key))
		}
	}
	return ""
}

// sortedKeys returns the keys of a map.
func sortedKeys(m reflect.Value) []reflect.Value { return slices.SortedFunc(m.Seq(), compareKeys) }

// compareKeys orders keys that consist of strings and integers.
func compareKeys(a, b reflect.Value) (order int) {
	switch {
	case a.Kind() == reflect.String:
		return strings.Compare(a.String(), b.String())
	case a.CanInt():
		return cmp.Compare(a.Int(), b.Int())
	case a.CanUint():
		return cmp.Compare(a.Uint(), b.Uint())
	case a.Kind() == reflect.Array:
		for i := 0; i < a.Len() && order == 0; i++ {
			order = compareKeys(a.Index(i), b.Index(i))
		}
	default:
		for i := 0; i < a.NumField() && order == 0; i++ {
			order = compareKeys(a.Field(i), b.Field(i))
		}
	}
	return order
}

func (c *comparison) differenceOfElements(running, loaded reflect.Value) string {
	if running.Len() != loaded.Len() {
		return fmt.Sprintf(" has %d elements instead of %d", loaded.Len(), running.Len())
	}
	if running.Type().Elem().Kind() == reflect.Uint8 && string(running.Bytes()) == string(loaded.Bytes()) {
		return ""
	}
	for i := range running.Len() {
		if text := c.difference(running.Index(i), loaded.Index(i)); text != "" {
			return fmt.Sprintf("[%d]%s", i, text)
		}
	}
	return ""
}
