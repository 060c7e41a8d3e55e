#!/bin/sh
# A nemesis for a StatefulSet whose broker N is the pod odradek-N, as in deploy/kubernetes. It is an
# example, and has not been run against Kubernetes.
#
#   NAMESPACE=kafka odradek torture -b odradek:9092 \
#       --nemesis torture/nemesis/kubernetes.sh --faults kill,stop,isolate
#
# The StatefulSet replaces a deleted pod at once, so kill and stop do not last until they are healed.
# isolate needs a network plugin that applies a NetworkPolicy to open connections, and has no effect
# on traffic that another policy allows.
set -eu

pod=${POD_PREFIX:-odradek-}$2
policy=torture-$pod

kube() { kubectl --namespace "${NAMESPACE:?set it to the namespace of the brokers}" "$@"; }

case "$1 ${3:-}" in
"kill ") kube delete pod "$pod" --grace-period=1 ;; # SIGTERM, and SIGKILL a moment later
"stop ") kube delete pod "$pod" ;;
"isolate ")
	kube apply --filename - <<-END
		{"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": {"name": "$policy"},
		 "spec": {"podSelector": {"matchLabels": {"statefulset.kubernetes.io/pod-name": "$pod"}},
		          "policyTypes": ["Ingress", "Egress"]}}
	END
	;;
"heal kill" | "heal stop")
	kube wait pod "$pod" --for=create --timeout=30s
	kube wait pod "$pod" --for=condition=Ready --timeout=140s
	;;
"heal isolate") kube delete networkpolicy "$policy" --ignore-not-found ;;
heal*) ;; # an unknown fault has changed nothing
*)
	echo "$0: unknown fault $1: there are kill, stop and isolate" >&2
	exit 2
	;;
esac
