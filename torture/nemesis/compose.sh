#!/bin/sh
# A nemesis for a cluster in Docker Compose whose broker N is the service node-N, as in
# deploy/monitoring/compose.yaml. It is an example, and has not been run against Docker.
#
#   COMPOSE_FILE=deploy/monitoring/compose.yaml odradek torture -b localhost:9092,localhost:9093 \
#       --nemesis torture/nemesis/compose.sh --faults kill,stop,pause,isolate
set -eu

service=${SERVICE_PREFIX:-node-}$2
network=${NETWORK:-odradek_default}
container=$(docker compose ps --all --quiet "$service")

state() { docker inspect --format "$1" "$container"; }

case "$1 ${3:-}" in
"kill ") docker kill "$container" ;;
"stop ") docker stop --time 60 "$container" ;;
"pause ") docker pause "$container" ;;
"isolate ") docker network disconnect "$network" "$container" ;;
"heal kill" | "heal stop") docker start "$container" ;;
"heal pause")
	if [ "$(state '{{.State.Paused}}')" = true ]; then
		docker unpause "$container"
	fi
	;;
"heal isolate")
	if [ -z "$(state "{{with index .NetworkSettings.Networks \"$network\"}}connected{{end}}")" ]; then
		docker network connect --alias "$service" "$network" "$container"
	fi
	;;
heal*) ;; # an unknown fault has changed nothing
*)
	echo "$0: unknown fault $1: there are kill, stop, pause and isolate" >&2
	exit 2
	;;
esac
