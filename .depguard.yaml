# Which packages may import which. `make lint` checks this with depguard.
#
# The name of a rule is its reason, and appears in the message. A rule applies to the files that
# match its patterns; "!" excludes files. It denies the imports that begin with a listed path, or
# that are equal to one that ends with "$". With "listMode: lax" a longer path in "allow" is an
# exception. The patterns see absolute paths, so do not clone below a directory such as node or sim.
# Files that need a build tag are not checked.

# The simulator must repeat a run exactly. internal/house checks calls, goroutines and map order.

clock, network and disk are arguments of simulated code (node/env):
  files: ["**/{node,sim,faults}/**", "!**/{node/host,sim/sweep,sim/explore}/**", "!$test"]
  listMode: lax
  deny: {context, hash/maphash, log, net, os, plugin, runtime/cgo, sync, syscall, golang.org/x/sync, golang.org/x/sys}
  allow: [net/netip, net/url] # they only compute

simulated code draws random numbers from the seed:
  # crypto_source.go replaces the source of crypto/rand, for libraries that read it.
  files: ["**/{node,sim,faults}/**", "!**/node/host/**", "!**/sim/world/crypto_source.go", "!$test"]
  deny: {crypto/rand}

only cmd and kafkatest run on the real clock, network and disk:
  files: ["$all", "!**/{cmd,kafkatest,node/host}/**", "!**/bench/tiered_store.go"] # it lists a store
  deny: {odradek/node/host}

# The layers of a node. docs/internals/design.md lists the packages.

a node does not depend on what runs or checks it:
  files: ["**/node/**", "!$test"]
  deny: {odradek/sim, odradek/checker, odradek/models, odradek/faults, odradek/kafkatest, odradek/interop,
         odradek/maelstrom, odradek/streams, odradek/bench, odradek/conformance, odradek/torture, odradek/admin}

a node reads records with a budget (record.Read):
  files: ["**/node/**", "!$test"]
  deny: {odradek/internal/wholebatch}

the interfaces to clock, network and disk depend on nothing:
  files: ["**/node/env/**", "!$test"]
  deny: {odradek/}

the event loop does not know which machine it runs:
  files: ["**/node/machine/**"]
  deny: {odradek/node/storage, odradek/node/partition, odradek/node/quorum, odradek/node/meta, odradek/node/group,
         odradek/node/txn, odradek/node/share, odradek/node/local, odradek/node/logdir, odradek/node/message,
         odradek/node/replicas, odradek/node/coordinator, odradek/node/controller, odradek/node/broker}

segments know nothing of what is derived from their batches:
  files: ["**/node/storage/segment/**"]
  deny: {odradek/node/storage/producers, odradek/node/storage/journal, odradek/node/storage/manifest,
         odradek/node/storage/compact, odradek/node/storage/recovery}

producers and journal get batches from the log, and do not read its segments:
  files: ["**/node/storage/{producers,journal}/**"]
  deny: {odradek/node/storage/segment}

records are opaque bytes to the quorum:
  files: ["**/node/quorum/**"]
  deny: {odradek/node/meta, odradek/node/group, odradek/node/txn, odradek/node/share, odradek/node/partition,
         odradek/node/broker}

the controller reaches shards by messages alone:
  files: ["**/node/controller/**"]
  deny: {odradek/node/partition, odradek/node/replicas, odradek/node/coordinator, odradek/node/group,
         odradek/node/txn, odradek/node/share, odradek/node/broker}

no part of the controller reaches another one through what they share:
  files: ["**/node/local/**"]
  deny: {odradek/node/logdir, odradek/node/message, odradek/node/quorum, odradek/node/controller}

a log directory reports to its owner, which sends the messages:
  files: ["**/node/logdir/**"]
  deny: {odradek/node/message}

lower layers reach the controller by messages alone:
  files: ["**/node/{logdir,message,partition,coordinator}/**"]
  deny: {odradek/node/controller, odradek/node/broker}

replicas report upward through their Owner, and to the controller by messages:
  files: ["**/node/replicas/**"]
  deny: {odradek/node/quorum, odradek/node/controller, odradek/node/coordinator, odradek/node/group,
         odradek/node/txn, odradek/node/share, odradek/node/broker}

a coordinator runs any state machine, on any log:
  files: ["**/node/coordinator/**"]
  deny: {odradek/node/group, odradek/node/txn, odradek/node/share}

groups meet transactions, metadata and partitions in the broker only:
  files: ["**/node/group/**"]
  deny: {odradek/node/txn, odradek/node/share, odradek/node/meta, odradek/node/partition}

transactions meet groups, metadata and partitions in the broker only:
  files: ["**/node/txn/**"]
  deny: {odradek/node/group, odradek/node/meta, odradek/node/partition}

share partitions meet groups, transactions, metadata and partitions in the broker only:
  files: ["**/node/share/**"]
  deny: {odradek/node/group, odradek/node/txn, odradek/node/meta, odradek/node/partition}

metadata meet groups, transactions and partitions in the broker only:
  files: ["**/node/meta/**"]
  deny: {odradek/node/group, odradek/node/txn, odradek/node/share, odradek/node/partition}

# The simulator and the checkers.

a model that uses the code repeats its bugs:
  files: ["**/models/**"]
  deny: {odradek/node}

a checker works on histories of any broker:
  files: ["**/{checker,conformance}/**"]
  deny: {odradek/node, odradek/sim}

the world runs any machines under any faults:
  files: ["**/sim/world/**"]
  listMode: lax
  deny: {odradek/sim}
  allow: [odradek/sim/exemption$, odradek/sim/world$] # the latter for its tests

scripted tests use a cluster without drawing it:
  files: ["**/sim/cluster/**"]
  deny: {odradek/sim/workload, odradek/sim/campaign}

a workload knows of the faults only by its Conditions:
  files: ["**/sim/workload/**"]
  deny: {odradek/sim/campaign}

a run does not depend on the processes and the real clock of a sweep:
  files: ["**/sim/**", "!**/sim/{sweep,explore}/**"]
  deny: {odradek/sim/sweep}

# The program.

commands are not libraries:
  files: ["$all", "!**/cmd/**"]
  deny: {odradek/cmd}

interop has only tests and their programs:
  files: ["$all", "!**/interop/**"]
  deny: {odradek/interop}

the planner is a pure function:
  files: ["**/admin/planner/**", "!$test"]
  deny: {odradek/, github.com/}
