// A lane is an object with a name, a note, a height, and draw(top). The functions here return the lanes for one
// frame: p is its Painter, and state the State of the page.

// briefText returns the request and the response of an operation, each up to its first comma.
function briefText(op) {
  return op.text.split(' → ').map(part => part.split(',')[0]).join(' → ');
}

// findingLanes returns a lane for each of the last operations of the chosen finding. Its label is beside the bar,
// because the bar may be thinner than a pixel.
function findingLanes(p, state) {
  return state.findingOps().map(op => ({
    name: `#${op.id}`, note: `process ${op.process}`, color: COLORS.wrong, height: ROW + 4,
    draw(top) {
      const [edge, width] = p.extent(op, 5), x = Math.min(edge, p.right), y = top + 2;
      const before = x - p.left - 8, after = p.right - x - width - 8;
      const arrow = p.shows(op) ? '' : op.start > p.end ? '▸ later: ' : '◂ earlier: ';
      const room = Math.max(before, after, width - 8);
      const text = p.shorten(arrow + (p.measure(arrow + op.text) <= room ? op.text : briefText(op)), room);
      const length = p.measure(text);
      const textX = length <= after ? x + width + 6 : length <= before ? x - 6 - length : x + 4;
      if (p.shows(op)) {
        p.rect(x, y + 1, width, ROW - 2, op.color);
        p.outline(x, y + 1, width, ROW - 2, COLORS.wrong);
      }
      const color = op === state.finding.ops.at(-1) ? COLORS.wrong : COLORS.text;
      p.text(text, textX, y + ROW / 2, color, Infinity, '#fff');
      p.addTarget(p.left, top, p.right - p.left, ROW + 4, {op});
    },
  }));
}

// eventLanes returns a lane with the annotations and the faults that belong to no node, if there are any.
function eventLanes(p, {model}) {
  const names = {'heal': 'faults end', 'final-read': 'final read', 'groups-settled': 'groups caught up'};
  const annotations = model.annotations.map(
    m => ({...m, From: m.At, To: m.At, Name: names[m.Kind] ?? m.Kind, isAnnotation: true}));
  const events = [...annotations, ...model.faults.filter(f => !f.Nodes?.length)].sort((a, b) => a.start - b.start);
  const rows = faultRows(p, events);
  return events.length ? [{name: 'run', height: rows.height + 2, draw: top => rows.draw(top + 1)}] : [];
}

// faultRows returns the height of the rows for some faults, and a function that draws them. Faults that last are
// bands, and the others are ticks in a row below. A label is drawn only where no other fault is.
function faultRows(p, faults) {
  const bands = faults.filter(f => f.To > f.From).map(f => ({start: f.start, end: f.end, fault: f}));
  const ticks = faults.filter(f => f.To === f.From).map(f => ({start: f.start, end: f.end, fault: f}));
  const bandRows = assignRows(bands, 4);
  const drawRow = (items, y) => items.forEach((item, i) => {
    const {fault} = item, [x, width] = p.extent(item, 3);
    const next = i + 1 < items.length ? p.x(items[i + 1].start) : p.right;
    const color = fault.isAnnotation ? COLORS.gray : COLORS.faultTick;
    const labels = [fault.Name, fault.Nodes && fault.Name.split(' ')[0]];
    p.rect(x, y + 1, width, ROW - 2, COLORS.fault);
    p.rect(x, y + 1, fault.To > fault.From ? 1 : 3, ROW - 2, color);
    if (!p.text(labels, x + 4, y + ROW / 2 + 0.5, COLORS.text, Math.min(x + width, next) - x - 6)) {
      p.text(labels, x + width + 3, y + ROW / 2 + 0.5, color, next - x - width - 6);
    }
    p.addTarget(x, y, width, ROW, {fault});
  });
  return {
    height: (bandRows + Math.sign(ticks.length)) * ROW,
    draw(top) {
      for (const [row, items] of groupBy(bands.filter(b => p.shows(b)), b => b.row)) drawRow(items, top + row * ROW);
      drawRow(ticks.filter(m => p.shows(m)), top + bandRows * ROW);
    },
  };
}

// mergeStates joins consecutive states that have the same key.
function mergeStates(states, keyOf) {
  const merged = [];
  for (const s of states) {
    const key = keyOf(s);
    if (merged.at(-1)?.key === key) merged.at(-1).end = s.end;
    else merged.push({...s, key});
  }
  return merged;
}

function isrText(s) {
  return `ISR ${s.ISR?.join(',') || 'empty'}` + (s.ELR?.length ? `, ELR ${s.ELR.join(',')}` : '');
}

function leaderText(s) {
  return `${s.Leader < 0 ? 'no leader' : 'node ' + s.Leader}, epoch ${s.Epoch}`;
}

// partitionLanes returns the leader and the ISR of the chosen partition, if they are known.
function partitionLanes(p, {partition}) {
  if (!partition?.states.length) return [];
  const fullSize = partition.states.reduce((size, s) => Math.max(size, s.ISR?.length ?? 0), 0);
  const lane = (name, textOf, shortTextOf, colorOf) => ({
    name, note: partition.name, height: ROW + 2,
    draw(top) {
      for (const s of mergeStates(partition.states, textOf)) {
        p.bar(s, top + 1, colorOf(s), [s.key, shortTextOf(s)], {text: `from ${formatTime(s.At)}: ${s.key}`});
      }
    },
  });
  return [
    lane('leader', leaderText, s => s.Leader < 0 ? 'none' : String(s.Leader),
      s => s.Leader < 0 ? COLORS.failed : nodeColor(s.Leader) + '48'),
    lane('ISR', isrText, s => s.ISR?.join(',') ?? '', s => s.ISR?.length === fullSize ? '#d6f0db' : '#ffe2b8'),
  ];
}

// nodeLanes returns a lane for each node: its role in the chosen partition, its log lines as ticks, and its faults.
function nodeLanes(p, {model, partition}) {
  return model.nodes.map(node => {
    const rows = faultRows(p, node.faults), states = partition?.replicas.get(node.id) ?? [];
    const ticksAt = model.messages.length || node.downtimes.length || states.length ? ROW : 0, firstRow = ticksAt + 4;
    const height = Math.max(firstRow + rows.height, ROW) + 2;
    return {
      name: nodeName(node.id), note: node.note, node: node.id, height,
      color: node.id === CLIENTS ? COLORS.text : nodeColor(node.id),
      draw(top) {
        for (const x of node.downtimes.filter(x => p.shows(x))) {
          const [left, width] = p.extent(x);
          p.rect(left, top, width, height - 1, COLORS.down);
          p.bar(x, top + 1, COLORS.down, ['down'], {text: `no process for ${formatDuration(x.To - x.From)}`});
        }
        for (const s of mergeStates(states, s => `${s.Role}, epoch ${s.Epoch}`).filter(s => s.Role !== 'closed')) {
          p.bar(s, top + 1, COLORS[s.Role], [s.key, s.Role], {text: `${partition.name}: ${s.key}`});
        }
        drawLogTicks(p, node.logs, top + ticksAt);
        rows.draw(top + firstRow);
      },
    };
  });
}

function drawLogTicks(p, lines, y) {
  let lastX = -1;
  for (const line of lines) {
    const x = Math.round(p.x(line.start));
    if (x === lastX || !p.shows(line)) continue;
    lastX = x;
    p.rect(x, y, 1, 4, COLORS.text);
    p.addTarget(x - 1, y - 1, 3, 6, {time: line.At, text: `${formatTime(line.At)}: ${line.Text}`});
  }
}

// More messages than this in the view are not drawn.
const MAX_MESSAGES = 160;

// drawMessages draws the messages as arrows between the lanes of the nodes. yOf has the middle of each lane.
function drawMessages(p, messages, yOf) {
  const shown = messages.filter(m => p.shows(m) && m.From !== m.To && (m.start >= p.start || m.end <= p.end));
  if (shown.length > MAX_MESSAGES) return;
  for (const m of shown) {
    const isLost = m.Arrived < 0, color = isLost ? COLORS.wrong : m.Text.endsWith(' response') ? '#8fa6c0' : '#35588a';
    const x1 = p.x(m.start), y1 = yOf.get(m.From), x2 = isLost ? x1 + 10 : p.x(m.end), y2 = yOf.get(m.To);
    p.line([[x1, y1], [x2, y2]], color, 1, isLost ? [3, 3] : []);
    p.rect(x2 - 2, y2 - 2, 4, 4, color);
    const fate = isLost ? '' : `, ${formatDuration(m.Arrived - m.Sent)} on the way`;
    const text = `${m.Text}: ${nodeName(m.From)} → ${nodeName(m.To)} at ${formatTime(m.Sent, 1e3)}${fate}`;
    p.addTarget(x1 - 2, y1 - 5, 4, 10, {text});
    p.addTarget(x2 - 2, y2 - 5, 4, 10, {text});
    const isRequest = !isLost && !m.Text.endsWith(' response');
    if (isRequest && x1 >= p.left) p.text(m.Text, x1 + 4, y1, color, p.right - x1, '#fff');
  }
}

// clientLanes returns a lane for each process that has operations in the view. Those of the finding come first.
function clientLanes(p, state) {
  const first = new Set(state.findingOps().map(op => op.process));
  const lanes = [];
  for (const process of state.model.processes) {
    const ops = process.ops.filter(op => p.shows(op) && (state.includes(op) || op.isOffending));
    if (!ops.length) continue;
    const rows = assignRows(ops, 4);
    lanes.push({
      name: `process ${process.id}`, note: process.role, height: rows * ROW + 2, isFirst: first.has(process.id),
      color: first.has(process.id) ? COLORS.wrong : COLORS.text,
      draw: top => drawOperations(p, state, ops, top + 1),
    });
  }
  return lanes.sort((a, b) => b.isFirst - a.isFirst);
}

// drawOperations draws at most one operation for each pixel of a row. It prefers those that did not succeed.
function drawOperations(p, state, ops, top) {
  const draw = op => {
    const width = p.extent(op)[1];
    const labels = width < 30 ? [] : [state.model.describe(op), op.text, briefText(op), op.kind];
    p.bar(op, top + op.row * ROW, op.color, labels, {op});
  };
  for (const isOK of [true, false]) {
    const drawnTo = [];
    for (const op of ops) {
      const x = Math.floor(p.x(op.end));
      if ((op.outcome === 'ok') !== isOK || x <= drawnTo[op.row]) continue;
      drawnTo[op.row] = x;
      draw(op);
    }
  }
  for (const op of ops.filter(op => op === state.op || op.isOffending)) {
    const [x, width] = p.extent(op, 4);
    draw(op);
    p.outline(x, top + op.row * ROW + 1, width, ROW - 2, op === state.op ? COLORS.chosen : COLORS.wrong);
  }
}
