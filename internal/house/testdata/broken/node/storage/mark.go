package storage

var highWatermark, txnMarker, benchmark int

var lossMark bool // want term: means the storage

// This comment marks nothing. // want term: means the storage
