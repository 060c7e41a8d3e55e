// Times are nanoseconds since the start of the run.
const MS = 1e6, SECOND = 1e9, MINUTE = 60 * SECOND, HOUR = 60 * MINUTE, DAY = 24 * HOUR;

// formatTime returns a time with enough digits to distinguish times that are step apart:
// "4.160 s", "12:04.160", "3d 02:12:04.160".
function formatTime(time, step = MS) {
  if (time < 0) return '-' + formatTime(-time, step);
  const digits = clamp(Math.ceil(9 - Math.log10(step) - 1e-9), 0, 9);
  const unit = 10 ** (9 - digits);
  const t = Math.round(time / unit) * unit;
  const seconds = ((t % MINUTE) / SECOND).toFixed(digits);
  if (t < MINUTE) return seconds + ' s';
  const pad = n => String(Math.floor(n)).padStart(2, '0');
  const rest = ':' + (t % MINUTE < 10 * SECOND ? '0' : '') + seconds;
  if (t < HOUR) return Math.floor(t / MINUTE) + rest;
  return (t < DAY ? '' : Math.floor(t / DAY) + 'd ') + pad((t % DAY) / HOUR) + ':' + pad((t % HOUR) / MINUTE) + rest;
}

// formatDuration returns a duration with three digits in the largest unit that fits.
function formatDuration(duration) {
  const units = [[DAY, 'days'], [HOUR, 'h'], [MINUTE, 'min'], [SECOND, 's'], [MS, 'ms'], [1e3, 'µs']];
  const [size, name] = units.find(([size]) => duration >= (size > SECOND ? 2 * size : size)) ?? [1, 'ns'];
  return `${Number((duration / size).toPrecision(3))} ${name}`;
}

function formatNumber(n) {
  return (n < 10 ? Number(n.toPrecision(2)) : Math.round(n)).toLocaleString('en-US');
}

function clamp(x, low, high) {
  return Math.max(low, Math.min(high, x));
}

// countBefore returns the length of the prefix of a sorted list for which isBefore is true.
function countBefore(list, isBefore) {
  let low = 0, high = list.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (isBefore(list[middle])) low = middle + 1;
    else high = middle;
  }
  return low;
}

// roundStep returns the smallest round duration that is at least minimum.
function roundStep(minimum) {
  const steps = [10, 15, 30, 60, 120, 300, 600, 1800, 3600, 10800, 21600, 43200, 86400].map(s => s * SECOND);
  if (minimum > 5 * SECOND) return steps.find(s => s >= minimum) ?? Math.ceil(minimum / DAY) * DAY;
  const power = 10 ** Math.floor(Math.log10(Math.max(minimum, 1)));
  return power * [1, 2, 5, 10].find(factor => factor * power >= minimum);
}

// A period without any event is idle if it is longer than this.
const MIN_IDLE = 50 * SECOND;

// The view can exceed the run on both sides by this fraction of its length.
const MARGIN = 0.01;

// Axis maps times to positions. A position grows by 1 for each nanosecond, except in idle periods. Those are
// shortened, so that seconds of work stay visible in a run of days.
class Axis {
  // times are those of all events.
  constructor(times) {
    const sorted = Float64Array.from(times.length ? times : [0]).sort();
    const busy = [{from: sorted[0], to: sorted[0]}];
    for (const t of sorted) {
      if (t - busy.at(-1).to > MIN_IDLE) busy.push({from: t, to: t});
      busy.at(-1).to = t;
    }
    const total = Math.max(1, busy.reduce((sum, b) => sum + b.to - b.from, 0));
    const idleLength = Math.min(MIN_IDLE, total * Math.min(0.06, 0.4 / busy.length));
    this.pieces = [];
    this.length = 0;
    busy.forEach((b, i) => {
      if (i > 0) this.addPiece(busy[i - 1].to, b.from, idleLength, true);
      this.addPiece(b.from, b.to, b.to - b.from, false);
    });
    this.length = Math.max(this.length, 1);
  }

  addPiece(from, to, length, isIdle) {
    const scale = isIdle ? length / (to - from) : 1;
    this.pieces.push({from, to, start: this.length, end: this.length + length, scale, isIdle});
    this.length += length;
  }

  position(time) {
    const p = this.pieces[Math.max(0, countBefore(this.pieces, p => p.from <= time) - 1)];
    return p.start + (time - p.from) * p.scale;
  }

  time(position) {
    const p = this.pieces[Math.max(0, countBefore(this.pieces, p => p.start <= position) - 1)];
    return p.from + (position - p.start) / p.scale;
  }

  // ticks returns the multiples of step between two positions, outside of idle periods. A busy period that has none
  // gets its start.
  ticks(start, end, step) {
    const all = [];
    for (const p of this.pieces.filter(p => !p.isIdle && p.end >= start && p.start <= end)) {
      const from = Math.max(p.from, this.time(start)), to = Math.min(p.to, this.time(end));
      const first = Math.ceil(from / step) * step;
      if (first > to) all.push(from);
      for (let t = first; t <= to && all.length < 200; t += step) all.push(t);
    }
    return all;
  }
}
