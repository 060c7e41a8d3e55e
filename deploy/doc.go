// Package deploy has the files that install and run Odradek, each directory with its tests.
//
//	odradek --+--> image --+--> kubernetes    Helm chart for a cluster of three
//	          |            '--> monitoring    compose file with Prometheus and Grafana
//	          '--> debian                     package with a systemd unit
//
// It is a module of its own, so that the large dependencies of its tests are not the broker's.
// `make deploy-test` runs the tests.
package deploy
