//go:build interop

package interop

import (
	"fmt"
	"reflect"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// arrayLength is the number of elements in the large arrays of attackers.
const arrayLength = 10_000

// sendArrays sends each type of request with large arrays: once many elements of the outer arrays,
// such as topics, and once many of the inner ones, such as partitions.
func (a *attacker) sendArrays() {
	versions := kmsg.NewPtrApiVersionsRequest()
	resp, err := versions.RequestWith(testContext(a.t), a.s.client())
	must(a.t, err)
	for _, k := range resp.ApiKeys {
		for _, lengths := range [][2]int{{arrayLength, 1}, {1, arrayLength}} {
			req := kmsg.RequestForKey(k.ApiKey)
			req.SetVersion(min(k.MaxVersion, req.MaxVersion()))
			f := filler{lengths: lengths[:], missing: k.ApiKey == int16(kmsg.DeleteTopics)}
			f.fill(reflect.ValueOf(req).Elem(), "", 0)
			if f.arrays < 2 && lengths[0] == 1 {
				continue // there are no inner arrays
			}
			frame := encodeRequest(req)
			start := time.Now()
			a.victim.takeSlowest()
			c := a.dial()
			for range 3 {
				if !exchange(c, frame) {
					c = a.dial()
				}
			}
			if d, slowest := time.Since(start), a.victim.takeSlowest(); d > time.Second || slowest > maxLatency {
				a.t.Logf("%s with arrays of %v: %v for three requests of %d bytes; others waited for %v",
					kmsg.NameForKey(k.ApiKey), lengths, d.Round(time.Millisecond), len(frame),
					slowest.Round(time.Millisecond))
			}
		}
	}
}

// filler sets the fields of a request to values that the node accepts in most requests.
type filler struct {
	lengths []int // of arrays, by depth
	missing bool  // name topics that do not exist
	arrays  int   // largest number of arrays within one another
	number  int   // of the element in the last large array
}

func (f *filler) fill(v reflect.Value, name string, depth int) {
	if d, ok := v.Addr().Interface().(interface{ Default() }); ok {
		version := v.FieldByName("Version")
		was := int64(0)
		if version.IsValid() && version.CanInt() {
			was = version.Int()
		}
		d.Default()
		if version.IsValid() && version.CanInt() {
			version.SetInt(was)
		}
	}
	switch v.Kind() {
	case reflect.Struct:
		if v.Type() == reflect.TypeFor[kmsg.Tags]() {
			return
		}
		for i := range v.NumField() {
			if field := v.Type().Field(i); field.IsExported() && field.Name != "Version" {
				f.fill(v.Field(i), field.Name, depth)
			}
		}
	case reflect.Slice:
		// without names, all configs are described
		if v.Type().Elem().Kind() == reflect.Uint8 || name == "ConfigNames" {
			return
		}
		f.arrays = max(f.arrays, depth+1)
		n := 1
		if depth < len(f.lengths) {
			n = f.lengths[depth]
		}
		v.Set(reflect.MakeSlice(v.Type(), n, n))
		for i := range n {
			if n > 1 {
				f.number = i
			}
			f.fill(v.Index(i), name, depth+1)
		}
	case reflect.Pointer:
		if v.Type().Elem().Kind() == reflect.String {
			text := f.text(name)
			v.Set(reflect.ValueOf(&text))
		}
	case reflect.String:
		v.SetString(f.text(name))
	case reflect.Bool:
		v.SetBool(name == "ValidateOnly" || name[:min(7, len(name))] == "Include")
	case reflect.Int8:
		if name == "ResourceType" {
			v.SetInt(int64(kmsg.ConfigResourceTypeTopic))
		}
	case reflect.Int32:
		if name == "Partition" || name == "Partitions" || name == "PartitionIndexes" {
			v.SetInt(int64(f.number % attackedPartitions))
		}
	}
}

// text returns the value of a string field.
func (f *filler) text(name string) string {
	switch name {
	case "Topic", "Topics", "TopicNames", "ResourceName":
		if !f.missing {
			return attackedTopic(f.number)
		}
	case "Group", "Groups", "GroupID", "CoordinatorKey", "CoordinatorKeys":
		return fmt.Sprintf("group-%d", f.number)
	}
	return fmt.Sprintf("%s-%d", name, f.number)
}
