package core

import (
	"reflect"
	"testing"
)

func TestOnlyNewRecordsThatHaveToWaitLeaveTheMemoryOfTheirBatch(t *testing.T) {
	newBatch := func(data []byte) []Record {
		return []Record{
			{Value: data[0:1], Time: 1, Offset: 0},
			{Key: data[1:2], Time: 2, Offset: 1},
			{Key: data[2:2], Value: data[2:3], Headers: []Header{{"h", data[3:4]}, {"null", nil}}, Time: 3, Offset: 2},
		}
	}
	for _, c := range []struct {
		from, after int64
		want        string // the bytes of the queued records, after those of the batch were replaced by x
	}{{0, 0, "abcd"}, {0, 1, "xbcd"}, {2, 0, "xxcd"}, {0, 3, "xxxx"}} {
		data, l := []byte("abcd"), &lane{input: &input{}}
		batch := newBatch(data)
		for i := range batch {
			l.add(&batch[i], Position{Time: batch[i].Time})
		}
		l.copyWaiting(c.from, Position{Time: c.after})
		copy(data, "xxxx")
		for _, want := range newBatch([]byte(c.want)) {
			if got := l.take(); !reflect.DeepEqual(*got, want) {
				t.Errorf("from offset %d, after time %d: got %+v, want %+v", c.from, c.after, *got, want)
			}
		}
	}
}
