// Package report writes the HTML page about a checked history, for runs that pass as for runs that fail. The page
// is one file and loads nothing.
//
//	annotations of the history
//	 | annotations.go, faults.go
//	Run --+-- verdict.go --------------> text in page/page.html, readable without scripts
//	      +-- data.go, operations.go --> JSON, gzip, base64 --> the scripts in page/
//
// The scripts, in the order in which they are joined:
//
//	time.js      formats times, and maps them to positions on an axis that shortens idle periods
//	model.js     unpacks and indexes the data
//	painter.js   draws bars, labels and lines on a canvas, and remembers what is under the mouse
//	lanes.js     the lanes of the anomaly, the partition, the nodes and the clients
//	charts.js    offsets, latency, throughput, and the overview
//	timeline.js  arranges the lanes; zooms, pans and selects
//	panels.js    the details, the lists beside the timeline, and Porcupine's view
//	main.js      the state of the page, and its start
//
// A canvas is drawn anew for each view, with at most one bar for each pixel of a row, so that a history of 100,000
// operations stays usable. The tests with a browser are in interop/browser.
package report
