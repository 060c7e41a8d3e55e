const LABEL_WIDTH = 172; // of the column with the names of the lanes
const ROW = 16; // height of a row of bars

const COLORS = {
  text: '#1f2328', gray: '#59636e', line: '#d8dee4', grid: '#eef1f4', wrong: '#c4162a', chosen: '#0969da',
  produce: '#79b0f2', fetch: '#7cc98f', other: '#bba7e8', unknown: '#f2c14e', failed: '#aeb6bf',
  fault: '#f7b48a', faultTick: '#d1570d', down: '#d5d9de', leader: '#f5dd7b', follower: '#e6edf5',
};
const NODE_COLORS = ['#0b7285', '#9c36b5', '#a16207', '#364fc7', '#c2255c', '#5c940d'];

function operationColor(kind, outcome) {
  if (outcome === 'fail') return COLORS.failed;
  if (outcome === 'corrupt') return COLORS.wrong;
  if (outcome !== 'ok') return COLORS.unknown;
  return kind === 'produce' || kind === 'fetch' ? COLORS[kind] : COLORS.other;
}

function nodeColor(id) {
  return NODE_COLORS[Math.abs(id) % NODE_COLORS.length];
}

// Painter draws one frame of a canvas, which shows the positions from start to end. A target is what a place of the
// canvas stands for: an object with one of the fields op, fault, time or text.
class Painter {
  constructor(canvas, width, height, start, end) {
    const ratio = devicePixelRatio;
    canvas.width = width * ratio;
    canvas.height = height * ratio;
    canvas.style.width = width + 'px';
    canvas.style.height = height + 'px';
    Object.assign(this, {width, height, start, end, left: LABEL_WIDTH, right: width - 8, targets: [], labels: []});
    this.scale = (this.right - this.left) / (end - start);
    this.context = canvas.getContext('2d');
    this.context.scale(ratio, ratio);
    this.context.textBaseline = 'middle';
    this.context.font = '11px system-ui, sans-serif';
  }

  x(position) {
    return this.left + (position - this.start) * this.scale;
  }

  position(x) {
    return this.start + (x - this.left) / this.scale;
  }

  shows(item) {
    return item.end >= this.start && item.start <= this.end;
  }

  // extent returns the left edge and the width of an item, cut to the plot.
  extent(item, minWidth = 2) {
    const x = Math.max(this.left, this.x(item.start));
    return [x, Math.max(minWidth, Math.min(this.right, this.x(item.end)) - x)];
  }

  rect(x, y, width, height, color, alpha = 1) {
    this.context.fillStyle = color;
    this.context.globalAlpha = alpha;
    this.context.fillRect(x, y, width, height);
    this.context.globalAlpha = 1;
  }

  outline(x, y, width, height, color) {
    this.line([[x, y], [x + width, y], [x + width, y + height], [x, y + height], [x, y - 1]], color, 2);
  }

  line(points, color, width = 1, dashes = []) {
    const c = this.context;
    c.beginPath();
    points.forEach(([x, y]) => c.lineTo(x, y));
    c.strokeStyle = color;
    c.lineWidth = width;
    c.setLineDash(dashes);
    c.stroke();
  }

  measure(text) {
    return this.context.measureText(text).width;
  }

  // text adds a label: a text, or the first of several that fits into room and touches no other label. It returns
  // the width of the label, or 0 if there is none. Labels appear with drawLabels, above everything else.
  text(texts, x, y, color = COLORS.text, room = Infinity, background = null) {
    const touches = (l, width) => Math.abs(l.y - y) < 12 && x < l.x + l.width + 3 && l.x < x + width + 3;
    for (const text of [texts].flat().filter(t => t && t.length * 3 <= room)) {
      const width = this.measure(text);
      if (width > Math.min(room, this.width - x) || this.labels.some(l => touches(l, width))) continue;
      this.labels.push({text, x, y, width, color, background});
      return width;
    }
    return 0;
  }

  drawLabels() {
    for (const {text, x, y, width, color, background} of this.labels.splice(0)) {
      if (background) this.rect(x - 2, y - 6, width + 4, 12, background, 0.85);
      this.context.fillStyle = color;
      this.context.fillText(text, x, y);
    }
  }

  // shorten returns a text that fits into room, if necessary by ending it with an ellipsis.
  shorten(text, room) {
    if (this.measure(text) <= room) return text;
    const prefixes = Array.from({length: Math.min(text.length, 400)}, (_, n) => text.slice(0, n) + '…');
    return prefixes[countBefore(prefixes, t => this.measure(t) <= room) - 1] ?? '';
  }

  // bar draws an item in a row, with the first of its labels that fits.
  bar(item, y, color, labels, target) {
    if (!this.shows(item)) return;
    const [x, width] = this.extent(item);
    this.rect(x, y + 1, width > 4 ? width - 1 : width, ROW - 2, color);
    this.text(labels, x + 3, y + ROW / 2 + 0.5, COLORS.text, width - 6);
    this.addTarget(x, y, width, ROW, target);
  }

  addTarget(x, y, width, height, target) {
    this.targets.push({x, y, width, height, target});
  }

  // targetAt returns the target that was drawn last at a point, or else a thin one near it.
  targetAt(x, y) {
    const within = margin => this.targets.findLast(t =>
      x >= t.x - margin && x <= t.x + t.width + margin && y >= t.y && y < t.y + t.height);
    return (within(0) ?? within(4))?.target;
  }

  // clipped calls draw, which can paint only the plot below top.
  clipped(top, draw) {
    this.context.save();
    this.context.beginPath();
    this.context.rect(this.left - 3, top, this.right - this.left + 9, this.height);
    this.context.clip();
    draw();
    this.drawLabels();
    this.context.restore();
  }
}

// assignRows sets the row of each item, so that items in one row overlap only if maxRows are not enough. The items
// are sorted by start. It returns the number of rows.
function assignRows(items, maxRows) {
  const ends = [];
  for (const item of items) {
    const free = ends.findIndex(end => end <= item.start);
    item.row = free >= 0 ? free : Math.min(ends.length, maxRows - 1);
    ends[item.row] = Math.max(ends[item.row] ?? 0, item.end);
  }
  return ends.length;
}
