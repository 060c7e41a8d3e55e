// Package browser tests the report page (package report) in Chromium, with real mouse events. The tests are skipped if
// there is no Chromium or Chrome on PATH. With -screenshots they keep what the browser showed:
//
//	go test -tags interop ./interop/browser -screenshots /tmp/screenshots
package browser
