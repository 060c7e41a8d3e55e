// The charts are lanes (see lanes.js) with a scale: labels for the top and the bottom of their range.

const CHART_HEIGHT = 58;
const STACK = [COLORS.produce, COLORS.fetch, COLORS.other, COLORS.failed, COLORS.unknown, COLORS.wrong]; // from below

// chart returns a lane for values from low to high. plot gets the function from a value to its y.
function chart(name, note, low, high, format, plot) {
  return {
    name, note, height: CHART_HEIGHT, scale: low <= high ? [format(high), format(low)] : [],
    draw(top) {
      const y = value => top + CHART_HEIGHT - 5 - (value - low) / (high - low || 1) * (CHART_HEIGHT - 10);
      if (low <= high) plot(y, top);
    },
  };
}

// drawPoints draws a point at the end of each operation. Each square of three pixels gets at most one operation that
// succeeded, and one other.
function drawPoints(p, ops, yOf) {
  const rows = 32, drawn = new Uint8Array(p.width * rows), size = ops.length < 300 ? 4 : 3;
  for (const op of ops) {
    const x = p.x(op.end), y = yOf(op), square = (x / 3 | 0) * rows + (y / 3 & (rows - 1));
    const bit = op.outcome === 'ok' ? 1 : 2;
    if (drawn[square] & bit) continue;
    drawn[square] |= bit;
    p.rect(x - size / 2, y - size / 2, size, size, op.color);
    p.addTarget(x - 1.5, y - 2, 3, 4, {op});
  }
}

// drawSteps draws a value of some states as a line of steps. States that are not consecutive leave a gap.
function drawSteps(p, states, yOf, color, width) {
  let points = [];
  states.forEach((s, i) => {
    const [x, length] = p.extent(s, 0), isLast = states[i + 1]?.start !== s.end;
    if (isLast || Math.floor(x) !== Math.floor(x + length)) points.push([x, yOf(s)], [x + length, yOf(s)]);
    if (!isLast) return;
    p.line(points, color, width);
    points = [];
  });
}

// reportedEnd returns the end of the log according to a response, or -1.
function reportedEnd(op) {
  return op.kind === 'produce' && op.offsets[0] >= 0 ? op.offsets[0] + op.count : op.highWatermark;
}

// offsetCharts returns the chart of the chosen partition: the high watermark of each leader as a thick line, the end
// of each replica's log as a thin one, and what clients were sent as points.
function offsetCharts(p, {partition}) {
  if (!partition) return [];
  const ops = partition.ops.filter(op => op.end >= p.start && op.end <= p.end && reportedEnd(op) >= 0);
  const replicas = [...partition.replicas].map(([id, all]) => [id, all.filter(s => s.Role !== 'closed' && p.shows(s))]);
  const observed = replicas.length ? [] : observedHighWatermarks(partition).filter(s => p.shows(s));
  const leading = states => states.filter(s => s.Role === 'leader');
  const values = [
    ...ops.map(reportedEnd), ...observed.map(s => s.HighWatermark),
    ...replicas.flatMap(([, states]) => [...states.map(s => s.End), ...leading(states).map(s => s.HighWatermark)]),
  ];
  const low = values.reduce((a, b) => Math.min(a, b), Infinity), high = values.reduce((a, b) => Math.max(a, b), -1);
  const note = replicas.length ? 'thin: ends of logs' : 'as clients saw it';
  return [chart('high watermark', note, low, high, n => n.toLocaleString('en-US'), (y, top) => {
    p.addTarget(p.left, top, p.right - p.left, CHART_HEIGHT, {text: time => offsetsText(partition, time)});
    drawSteps(p, observed, s => y(s.HighWatermark), COLORS.gray, 1.5);
    for (const [id, states] of replicas) drawSteps(p, states, s => y(s.End), nodeColor(id), 0.75);
    for (const [id, states] of replicas) drawSteps(p, leading(states), s => y(s.HighWatermark), nodeColor(id), 2.5);
    drawPoints(p, ops, op => y(reportedEnd(op)));
  })];
}

// observedHighWatermarks returns the high watermarks in the responses to fetches as states.
function observedHighWatermarks(partition) {
  partition.observed ??= partition.ops.filter(op => op.highWatermark >= 0).sort((a, b) => a.end - b.end)
    .map((op, i, all) => ({
      At: op.invoke + op.duration, start: op.end, end: (all[i + 1] ?? op).end, HighWatermark: op.highWatermark,
    }));
  return partition.observed;
}

function offsetsText(partition, time) {
  const lines = [`${partition.name} at ${formatTime(time)}`];
  for (const [id, states] of partition.replicas) {
    const s = stateAt(states, time);
    if (s) lines.push(`node ${id}, ${s.Role}: high watermark ${s.HighWatermark}, synced end ${s.Synced}, end ${s.End}`);
  }
  const seen = stateAt(observedHighWatermarks(partition), time);
  return [...lines, `last high watermark that a client got: ${seen?.HighWatermark ?? 'none'}`].join('\n');
}

// loadCharts returns the latency and the throughput of the operations that end in the view.
function loadCharts(p, state) {
  const ops = state.model.ops.filter(op => op.end >= p.start && op.end <= p.end && state.includes(op));
  const note = state.onlyPartition ? 'this partition' : 'all partitions';
  const timed = ops.filter(op => op.duration > 0);
  const low = Math.floor(timed.reduce((least, op) => Math.min(least, op.magnitude), Infinity));
  const high = Math.ceil(timed.reduce((most, op) => Math.max(most, op.magnitude), 0));
  const bins = binsOf(p, state.model.axis, ops);
  const peak = bins.reduce((most, bin) => Math.max(most, bin.ops.length / bin.seconds), 0);
  return [
    chart('latency', note, low, high, n => formatDuration(10 ** n), y => {
      for (let power = low; power <= high; power++) p.rect(p.left, y(power), p.right - p.left, 1, COLORS.grid);
      drawPoints(p, timed, op => y(op.magnitude));
    }),
    chart('throughput', 'operations', 0, peak, n => formatNumber(n) + '/s', (y, top) => {
      drawBins(p, bins, y);
      for (const bin of bins) p.addTarget(bin.x, top, bin.width, CHART_HEIGHT, {text: () => binText(bin)});
    }),
  ];
}

// binsOf sorts operations by their end into the columns of the plot. Few operations get wide columns.
function binsOf(p, axis, ops) {
  const timeAt = x => axis.time(p.position(x)), width = ops.length < 500 ? 20 : 5;
  const bins = [];
  const newBin = x => ({
    x, width, ops: [], counts: STACK.map(() => 0), from: timeAt(x), seconds: (timeAt(x + width) - timeAt(x)) / SECOND,
  });
  for (const op of ops) {
    const column = (p.x(op.end) - p.left) / width | 0, bin = bins[column] ??= newBin(p.left + column * width);
    bin.ops.push(op);
    bin.counts[STACK.indexOf(op.color)]++;
  }
  return bins.filter(bin => bin);
}

// drawBins draws the operations per second in each bin, stacked by color.
function drawBins(p, bins, y) {
  for (const bin of bins) {
    let below = 0;
    bin.counts.forEach((count, i) => {
      const above = below + count / bin.seconds;
      if (count) p.rect(bin.x, y(above), bin.width - 0.5, y(below) - y(above), STACK[i]);
      below = above;
    });
  }
}

function binText(bin) {
  const lines = [`${formatDuration(bin.seconds * SECOND)} from ${formatTime(bin.from)}`];
  for (const [name, ops] of groupBy(bin.ops, op => op.outcome === 'ok' ? op.kind : 'failed or unknown')) {
    const durations = Float64Array.from(ops, op => op.duration).sort();
    const records = ops.reduce((sum, op) => sum + op.count, 0);
    const recordRate = records ? `, ${formatNumber(records / bin.seconds)} records/s` : '';
    lines.push(`${name}: ${formatNumber(ops.length / bin.seconds)}/s${recordRate}; ` +
      `median ${formatDuration(durations[ops.length >> 1])}, longest ${formatDuration(durations.at(-1))}`);
  }
  return lines.join('\n');
}

// drawOverview draws the whole run: its throughput, faults and findings.
function drawOverview(p, model) {
  const bins = binsOf(p, model.axis, model.ops).map(bin => ({...bin, seconds: 1}));
  const peak = bins.reduce((most, bin) => Math.max(most, bin.ops.length), 1);
  const total = model.axis.time(model.axis.length) - model.axis.time(0);
  p.text(`whole run: ${formatDuration(total)}`, 10, p.height / 2, COLORS.gray);
  drawIdlePeriods(p, model.axis, 0);
  drawBins(p, bins, n => p.height - 1 - n / peak * (p.height - 9));
  for (const fault of model.faults) {
    const [x, width] = p.extent(fault, 1);
    p.rect(x, 2, width, 4, COLORS.faultTick, 0.45);
  }
  for (const f of model.findings.filter(f => f.At >= 0)) p.rect(p.x(f.start) - 1, 0, 2, 11, COLORS.wrong);
  p.drawLabels();
}

function drawIdlePeriods(p, axis, top) {
  for (const piece of axis.pieces.filter(piece => piece.isIdle && p.shows(piece))) {
    const [x, width] = p.extent(piece);
    p.rect(x, top, width, p.height, '#eceff2', 0.7);
    for (const edge of [x, x + width]) p.line([[edge, top], [edge, p.height]], COLORS.failed, 1, [2, 3]);
  }
}
