// Package kubernetes has the Helm chart for a cluster of three nodes, and its tests. docs/operate/kubernetes.md is
// the guide.
//
//	client --> Service RELEASE --> any ready pod, for the first request
//	   '-----> RELEASE-N.RELEASE-nodes.NAMESPACE.svc --> pod N of the StatefulSet --> its volume
//
// The tests render the chart with helm, decode the manifests into the types of the Kubernetes API, and run the pods.
// sweep/job.yaml is no part of the cluster: it runs seeds of the simulator.
package kubernetes
