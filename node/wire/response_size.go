package wire

import (
	"reflect"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// EstimateSize returns about how many bytes a response has when it is encoded. The response itself may be much
// smaller, because it shares its strings with the state that it describes.
func EstimateSize(resp kmsg.Response) int { return estimateSize(reflect.ValueOf(resp)) }

func estimateSize(v reflect.Value) (size int) {
	switch v.Kind() {
	case reflect.Invalid, reflect.Map: // nil, and unknown tags
		return 0
	case reflect.Pointer:
		return estimateSize(v.Elem())
	case reflect.String:
		return 1 + v.Len()
	case reflect.Struct:
		for i := range v.NumField() {
			size += estimateSize(v.Field(i))
		}
		return size
	case reflect.Slice:
		if element := v.Type().Elem(); element.Kind() <= reflect.Float64 { // numbers
			return 1 + v.Len()*int(element.Size())
		}
		for i := range v.Len() {
			size += estimateSize(v.Index(i))
		}
		return 1 + size
	}
	return int(v.Type().Size())
}
