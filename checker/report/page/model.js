const CLIENTS = -1; // report.Clients

// unpack returns the value of report.data from the text that report.pack made of it.
async function unpack(text) {
  const binary = atob(text), bytes = new Uint8Array(binary.length);
  for (let i = 0; i < bytes.length; i++) bytes[i] = binary.charCodeAt(i);
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'));
  return new Response(stream).json();
}

function groupBy(list, keyOf) {
  const groups = new Map();
  for (const x of list) {
    const key = keyOf(x);
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key).push(x);
  }
  return groups;
}

// stateAt returns the last of some states, sorted by time, that began at or before a time.
function stateAt(states, time) {
  return states[countBefore(states, s => s.At <= time) - 1];
}

// commonPrefix returns the words with which the topics of all partitions begin, if they are long enough to hide the
// rest of a name in a label. Otherwise it returns "".
function commonPrefix(names) {
  const topics = names.map(name => name.replace(/-\d+$/, '')).sort();
  let prefix = topics[0] ?? '';
  while (prefix && !(/[-._]$/.test(prefix) && topics.at(-1).startsWith(prefix))) prefix = prefix.slice(0, -1);
  return prefix.length > 12 ? prefix : '';
}

function nodeName(id) {
  return id === CLIENTS ? 'clients' : `node ${id}`;
}

// Model is the data of a run with its indexes. Everything on the timeline gets its positions on the axis, start and
// end. An operation on no partition has the partition -1.
class Model {
  constructor(data) {
    for (const key of Object.keys(data)) data[key] ??= [];
    const prefix = commonPrefix(data.Names), abbreviate = text => prefix ? text.replaceAll(prefix, '…') : text;
    this.names = data.Names.map(abbreviate);
    this.ops = Model.operationsOf(data.Ops, abbreviate);
    this.findings = data.Findings.map(f => ({
      ...f, Location: abbreviate(f.Location), ops: (f.Ops ?? []).map(id => this.ops[id]),
    }));
    groupBy(this.findings, f => f.Name).forEach(alike => alike.forEach((f, i) => f.rank = Math.min(i, 1)));
    this.findings.sort((a, b) => a.rank - b.rank); // one of each name comes first
    this.views = data.Views;
    this.annotations = data.Annotations;
    this.faults = data.Faults;
    this.downtimes = data.Downtimes;
    this.messages = data.Messages;
    this.logs = data.Logs;
    this.placeOnAxis(data);

    this.sortedOps = [...this.ops].sort((a, b) => a.invoke - b.invoke);
    this.processes = [...groupBy(this.sortedOps, op => op.process)].map(([id, ops]) => ({id, ops, role: roleOf(ops)}));
    this.processes.sort((a, b) => a.id - b.id);
    this.partitions = this.partitionsOf(data);
    this.nodes = this.nodesOf(data);
    for (const f of this.findings.filter(f => f.ops.length)) f.ops.at(-1).isWrong = true;
  }

  static operationsOf(c, abbreviate) {
    return (c.Kind ?? []).map((kind, id) => ({
      id, kind, outcome: c.Outcome[id],
      group: abbreviate(c.Group[id]), text: abbreviate(c.Text[id]).replace(' -> ', ' → '),
      process: c.Process[id], partition: c.Partition[id], invoke: c.Invoke[id], duration: c.Duration[id],
      highWatermark: c.HighWatermark[id], count: c.Count[id], offsets: c.Offsets[id], values: c.Values[id],
      color: operationColor(kind, c.Outcome[id]), magnitude: Math.log10(c.Duration[id]),
      start: 0, end: 0, row: 0, isWrong: false, isOffending: false,
    }));
  }

  placeOnAxis(data) {
    const instant = x => [x.At, x.At];
    const lists = [
      [this.ops, op => [op.invoke, op.invoke + op.duration]],
      [this.messages, m => [m.Sent, Math.max(m.Sent, m.Arrived)]],
      [this.faults, f => [f.From, f.From]], [this.downtimes, x => [x.From, x.To]],
      [this.annotations, instant], [this.logs, instant], [data.Partitions, instant], [data.Replicas, instant],
      [this.findings.filter(f => f.At >= 0), instant],
    ];
    const times = [];
    for (const [list, timesOf] of lists) list.forEach(x => times.push(...timesOf(x)));
    const last = times.reduce((a, b) => Math.max(a, b), 0); // a fault may be planned to outlast the run
    this.axis = new Axis(times.concat(this.faults.map(f => Math.min(f.To, last))));
    for (const [list, timesOf] of lists) {
      for (const x of list) [x.start, x.end] = timesOf(x).map(t => this.axis.position(t));
    }
    for (const f of this.faults) f.end = this.axis.position(Math.min(f.To, last));
  }

  // partitionsOf returns the operations and the states of each partition. A state lasts until the next one. The last
  // leader and ISR reach into the margin, because the state that fails a run begins at its end.
  partitionsOf(data) {
    const extend = (states, end) => states.forEach((s, i) => s.end = states[i + 1]?.start ?? end);
    const ops = groupBy(this.sortedOps, op => op.partition);
    const states = groupBy(data.Partitions, s => s.Partition);
    const replicas = groupBy(data.Replicas, s => s.Partition);
    return this.names.map((name, index) => {
      const p = {name, index, ops: ops.get(index) ?? [], states: states.get(index) ?? []};
      p.replicas = new Map([...groupBy(replicas.get(index) ?? [], s => s.Node)].sort((a, b) => a[0] - b[0]));
      extend(p.states, this.axis.length * (1 + MARGIN));
      p.replicas.forEach(states => extend(states, this.axis.length));
      return p;
    });
  }

  // nodesOf returns all nodes that the data mention, and the clients if a fault or a message concerns them.
  nodesOf(data) {
    const ids = new Set([...data.Nodes.map(n => n.ID), ...this.faults.flatMap(f => f.Nodes ?? [])]);
    for (const x of [...this.logs, ...this.downtimes, ...data.Replicas]) ids.add(x.Node);
    for (const m of this.messages) ids.add(m.From).add(m.To);
    for (const s of data.Partitions.filter(s => s.Leader >= 0)) ids.add(s.Leader);
    return [...ids].sort((a, b) => a - b).map(id => ({
      id, note: data.Nodes.find(n => n.ID === id)?.Note ?? '',
      faults: this.faults.filter(f => f.Nodes?.includes(id)),
      downtimes: this.downtimes.filter(x => x.Node === id),
      logs: this.logs.filter(line => line.Node === id),
    }));
  }

  // describe returns an operation on one line, with its partition.
  describe(op) {
    const name = this.names[op.partition];
    return name && !op.text.includes(name) ? `${name}: ${op.text}` : op.text;
  }
}

// roleOf returns what a process does, judging by its operations.
function roleOf(ops) {
  const kinds = new Set(ops.map(op => op.kind)), group = ops.find(op => op.group)?.group;
  if (kinds.has('assign') || kinds.has('heartbeat') || kinds.has('acquire')) return `member of ${group}`;
  if (kinds.has('txn')) return 'transactions';
  if (kinds.has('create') || kinds.has('trim') || kinds.has('delete')) return 'admin';
  if (group) return `offsets of ${group}`;
  if (kinds.has('produce')) return kinds.has('fetch') ? 'producer, consumer' : 'producer';
  return kinds.has('fetch') ? 'consumer' : 'lookups';
}
