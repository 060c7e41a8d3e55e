package storage

// The storage mark is called mark here.
var mark int

var isMarked bool // want term: means the storage
