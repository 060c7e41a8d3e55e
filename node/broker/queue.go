package broker

// queue is a first-in, first-out queue that uses its memory again.
//
//	| removed ... | head ... waiting ... |
type queue[T any] struct {
	list []T
	head int
}

// len returns the number of elements.
func (q *queue[T]) len() int { return len(q.list) - q.head }

// items returns the elements, first one first.
func (q *queue[T]) items() []T { return q.list[q.head:] }

// push adds an element.
func (q *queue[T]) push(x T) { q.list = append(q.list, x) }

// pop removes and returns the first element. The queue must not be empty.
func (q *queue[T]) pop() T {
	var none T
	x := q.list[q.head]
	q.list[q.head] = none
	q.head++
	if 2*q.head >= len(q.list) {
		n := copy(q.list, q.list[q.head:])
		clear(q.list[n:])
		q.list, q.head = q.list[:n], 0
	}
	return x
}
