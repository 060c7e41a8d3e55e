package streams

import (
	"bytes"
	"fmt"
	"reflect"
	"unsafe"
)

// basicCodec returns the codec of a type whose underlying type is a string, bytes or a number.
func basicCodec[T any]() (c Codec[T], ok bool) {
	switch t := reflect.TypeFor[T](); t.Kind() {
	case reflect.String:
		return bytesCodec[T](func(data []byte) string { return string(data) }), true
	case reflect.Slice:
		return bytesCodec[T](bytes.Clone), t.Elem().Kind() == reflect.Uint8
	case reflect.Bool:
		return numberCodec[T, uint8]("bool", 1), true
	case reflect.Int8, reflect.Uint8:
		return numberCodec[T, uint8]("int8", 1), true
	case reflect.Int16, reflect.Uint16:
		return numberCodec[T, uint16]("int16", 2), true
	case reflect.Int32, reflect.Uint32:
		return numberCodec[T, uint32]("int32", 4), true
	case reflect.Int64, reflect.Uint64:
		return numberCodec[T, uint64]("int64", 8), true
	case reflect.Int:
		return numberCodec[T, int]("int64", 8), true
	case reflect.Uint:
		return numberCodec[T, uint]("int64", 8), true
	case reflect.Float32:
		return numberCodec[T, uint32]("float32", 4), true
	case reflect.Float64:
		return numberCodec[T, uint64]("float64", 8), true
	}
	return c, false
}

// reinterpret converts between types with the same representation. Reflection would allocate.
func reinterpret[To, From any](v From) To { return *(*To)(unsafe.Pointer(&v)) }

func bytesCodec[T any, Underlying string | []byte](clone func([]byte) Underlying) Codec[T] {
	return Codec[T]{
		Format: "string",
		Append: func(dst []byte, v T) ([]byte, error) { return append(dst, reinterpret[Underlying](v)...), nil },
		Decode: func(data []byte) (T, error) { return reinterpret[T](clone(data)), nil },
	}
}

func numberCodec[T any, Bits uint8 | uint16 | uint32 | uint64 | int | uint](format string, size int) Codec[T] {
	isBool := format == "bool"
	return Codec[T]{
		Format: format,
		Append: func(dst []byte, v T) ([]byte, error) {
			for i := size - 1; i >= 0; i-- {
				dst = append(dst, byte(reinterpret[Bits](v)>>(8*i)))
			}
			return dst, nil
		},
		Decode: func(data []byte) (v T, err error) {
			if len(data) != size || (isBool && data[0] > 1) {
				return v, fmt.Errorf("%.20q is not a binary %s of %d bytes; streams.JSON reads text",
					data, format, size)
			}
			var bits uint64
			for _, b := range data {
				bits = bits<<8 | uint64(b)
			}
			return reinterpret[T](Bits(bits)), nil
		},
	}
}
