// Package kubernetes has the manifests for a cluster of three nodes, and their tests.
//
//	client --> Service odradek --> any ready pod, for the first request
//	   '-----> odradek-N.odradek-nodes.NAMESPACE.svc --> pod N of the StatefulSet --> its volume
//
// The tests decode the manifests into the types of the Kubernetes API, and run the pods.
// sweep/job.yaml is no part of the cluster: it runs seeds of the simulator.
package kubernetes
