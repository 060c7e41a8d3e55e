package client

import (
	"reflect"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/cmd/odradek/internal/java"
)

// FirstError returns the first error at any level of a response, or nil.
func FirstError(resp kmsg.Response) error { return firstError(reflect.ValueOf(resp).Elem()) }

func firstError(v reflect.Value) (err error) {
	switch v.Kind() {
	case reflect.Struct:
		err = ownError(v)
		for i := 0; err == nil && i < v.NumField(); i++ {
			err = firstError(v.Field(i))
		}
	case reflect.Slice:
		for i := 0; err == nil && i < v.Len(); i++ {
			err = firstError(v.Index(i))
		}
	}
	return err
}

// ownError returns the error in the fields ErrorCode and ErrorMessage of a struct, if it has them.
func ownError(v reflect.Value) error {
	code := v.FieldByName("ErrorCode")
	if !code.IsValid() {
		return nil
	}
	var message *string
	if field := v.FieldByName("ErrorMessage"); field.IsValid() {
		message, _ = field.Interface().(*string)
	}
	return java.Error(int16(code.Int()), message)
}

// PartitionErrors returns the error of each partition, or nil for it. The response must have Topics with Partitions.
func PartitionErrors(resp kmsg.Response) map[Partition]error {
	all := map[Partition]error{}
	for _, t := range reflect.ValueOf(resp).Elem().FieldByName("Topics").Seq2() {
		for _, p := range t.FieldByName("Partitions").Seq2() {
			all[Partition{t.FieldByName("Topic").String(), int32(p.FieldByName("Partition").Int())}] = ownError(p)
		}
	}
	return all
}
