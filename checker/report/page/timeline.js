const AXIS_HEIGHT = 22;
const OVERVIEW_HEIGHT = 32;
const SECTION_GAP = 7;

// Timeline shows the lanes for the positions from start to end. Its canvas has the size of the window, and shows
// the lanes that are scrolled into it.
class Timeline {
  constructor(state) {
    this.state = state;
    this.axis = state.model.axis;
    this.canvas = byId('lanes');
    this.scroller = byId('scroller');
    this.showAll();
    this.scroller.addEventListener('scroll', () => this.redraw());
    new ResizeObserver(() => this.redraw()).observe(this.scroller);
    this.canvas.addEventListener('wheel', event => this.onWheel(event), {passive: false});
    this.canvas.addEventListener('pointerdown', event => this.onPress(event));
    this.canvas.addEventListener('pointermove', event => this.onHover(event));
    this.canvas.addEventListener('pointerleave', () => byId('tooltip').hidden = true);
    this.canvas.addEventListener('dblclick', event => this.onDoubleClick(event));
    byId('overview').addEventListener('pointerdown', event => this.onOverviewPress(event));
  }

  // show sets the view. It stays near the run, and at least a few nanoseconds wide.
  show(start, end) {
    const margin = this.axis.length * MARGIN, limit = this.axis.length + 2 * margin;
    const width = clamp(end - start, Math.min(limit, Math.max(10, limit * 1e-12)), limit);
    this.start = clamp((start + end - width) / 2, -margin, this.axis.length + margin - width);
    this.end = this.start + width;
    this.redraw();
  }

  showAll() {
    this.show(-this.axis.length, 2 * this.axis.length);
  }

  // showItems shows some items with their surroundings.
  showItems(items) {
    const start = items.reduce((least, x) => Math.min(least, x.start), Infinity);
    const end = items.reduce((most, x) => Math.max(most, x.end), 0);
    const margin = (end - start) * 0.25 || this.axis.length / 200;
    this.show(start - margin, end + margin);
  }

  // reveal moves the view to a position, unless it is in the view.
  reveal(position) {
    const half = (this.end - this.start) / 2;
    if (position < this.start || position > this.end) this.show(position - half, position + half);
  }

  // zoom multiplies the width of the view by factor. The position center stays where it is.
  zoom(factor, center) {
    const cursor = this.axis.position(this.state.time);
    center ??= cursor >= this.start && cursor <= this.end ? cursor : (this.start + this.end) / 2;
    this.show(center - (center - this.start) * factor, center + (this.end - center) * factor);
  }

  // pan moves the view by a fraction of its width.
  pan(fraction) {
    const distance = fraction * (this.end - this.start);
    this.show(this.start + distance, this.end + distance);
  }

  redraw() {
    this.frame ??= requestAnimationFrame(() => {
      this.frame = null;
      if (this.scroller.clientWidth) this.draw();
    });
  }

  draw() {
    const {state} = this, {clientWidth, clientHeight} = this.scroller;
    const p = this.painter = new Painter(this.canvas, clientWidth, clientHeight, this.start, this.end);
    const lanes = this.arrange([
      findingLanes(p, state), [...partitionLanes(p, state), ...offsetCharts(p, state)],
      [...eventLanes(p, state), ...nodeLanes(p, state)], loadCharts(p, state), clientLanes(p, state),
    ]);
    const shown = lanes.filter(lane => lane.top + lane.height > AXIS_HEIGHT && lane.top < p.height);
    const step = roundStep(Math.max(1, 80 / p.scale));
    const ticks = this.axis.ticks(p.start, p.end, step);
    shown.forEach(lane => drawLaneName(p, lane));
    p.drawLabels();
    p.clipped(AXIS_HEIGHT, () => {
      for (const t of ticks) p.rect(p.x(this.axis.position(t)), 0, 1, p.height, COLORS.grid);
      drawIdlePeriods(p, this.axis, AXIS_HEIGHT);
      this.drawBands(p, shown.filter(lane => lane.scale));
      shown.forEach(lane => lane.draw(lane.top));
      const middles = lanes.filter(lane => lane.node !== undefined).map(lane => [lane.node, lane.top + ROW / 2 + 1]);
      if (state.showsMessages) drawMessages(p, state.model.messages, new Map(middles));
      this.drawMoments(p);
    });
    this.drawAxis(p, ticks, step);
    this.drawOverview(p.width);
  }

  // arrange gives each lane of some sections its top, and returns all lanes.
  arrange(sections) {
    let y = AXIS_HEIGHT;
    for (const lanes of sections.filter(lanes => lanes.length)) {
      for (const lane of lanes) {
        lane.top = y - this.scroller.scrollTop;
        y += lane.height;
      }
      lanes.at(-1).endsSection = true;
      y += SECTION_GAP;
    }
    byId('content').style.height = Math.max(y, this.scroller.clientHeight) + 'px';
    return sections.flat();
  }

  // drawBands shades the charts while any fault lasts, and everything while the chosen fault does.
  drawBands(p, charts) {
    const periods = [];
    for (const f of this.state.model.faults.filter(f => f.end > f.start && p.shows(f))) {
      if (f.start <= periods.at(-1)?.end) periods.at(-1).end = Math.max(periods.at(-1).end, f.end);
      else periods.push({start: f.start, end: f.end});
    }
    for (const [x, width] of periods.map(period => p.extent(period, 1))) {
      for (const lane of charts) p.rect(x, lane.top, width, lane.height, COLORS.fault, 0.14);
    }
    if (this.state.fault && p.shows(this.state.fault)) {
      const [x, width] = p.extent(this.state.fault);
      p.rect(x, 0, width, p.height, COLORS.fault, 0.3);
    }
  }

  // drawMoments draws lines for the finding, its operations and the cursor, and the range that is being selected.
  drawMoments(p) {
    const {finding, time} = this.state, ops = this.state.findingOps();
    const top = AXIS_HEIGHT + ops.length * (ROW + 4) - this.scroller.scrollTop;
    const line = (at, color, dashes) => p.line([[p.x(at), top], [p.x(at), p.height]], color, 1, dashes);
    line(this.axis.position(time), COLORS.chosen, []);
    for (const op of ops) line(op.end, COLORS.wrong, [4, 3]);
    if (finding?.At >= 0) line(finding.start, COLORS.wrong, [4, 3]);
    if (this.range) p.rect(this.range[0], 0, this.range[1] - this.range[0], p.height, COLORS.chosen, 0.15);
  }

  drawAxis(p, ticks, step) {
    p.rect(0, 0, p.width, AXIS_HEIGHT, '#f6f8fa');
    p.rect(0, AXIS_HEIGHT - 1, p.width, 1, COLORS.line);
    p.text(`view: ${formatDuration(this.axis.time(p.end) - this.axis.time(p.start))}`, 10, 11, COLORS.gray);
    for (const piece of this.axis.pieces.filter(piece => piece.isIdle && p.shows(piece))) {
      const [x, width] = p.extent(piece), text = '+' + formatDuration(piece.to - piece.from);
      p.text(text, x + (width - p.measure(text)) / 2, 11, COLORS.chosen);
    }
    for (const t of ticks) {
      const x = p.x(this.axis.position(t));
      if (p.text(formatTime(t, Math.min(step, SECOND)), x + 4, 11)) p.rect(x, 6, 1, 16, COLORS.failed);
    }
    p.drawLabels();
  }

  // drawOverview draws the whole run, which changes only with the width, and a frame around the view.
  drawOverview(width) {
    const paint = canvas => new Painter(canvas, width, OVERVIEW_HEIGHT, 0, this.axis.length);
    if (this.overview?.width !== width) {
      this.overviewImage = document.createElement('canvas');
      drawOverview(paint(this.overviewImage), this.state.model);
    }
    const p = this.overview = paint(byId('overview')), [x, length] = p.extent(this, 3);
    p.context.drawImage(this.overviewImage, 0, 0, width, OVERVIEW_HEIGHT);
    p.rect(x, 0, length, p.height, COLORS.chosen, 0.08);
    p.outline(x, 1, length, p.height - 2, COLORS.chosen);
  }

  // onWheel zooms. Over the names of the lanes it lets the browser scroll.
  onWheel(event) {
    if (event.offsetX < LABEL_WIDTH) return;
    event.preventDefault();
    const unit = event.deltaMode ? 30 : 1; // lines or pixels
    if (Math.abs(event.deltaX) > Math.abs(event.deltaY)) this.pan(event.deltaX * unit / this.painter.width);
    else this.zoom(Math.exp(clamp(event.deltaY * unit, -200, 200) / 250), this.painter.position(event.offsetX));
  }

  onPress(press) {
    const {painter: p, start, end} = this, scrollTop = this.scroller.scrollTop;
    drag(press, {
      click: () => this.onClick(press),
      move: (dx, dy) => {
        if (press.shiftKey) {
          this.range = [press.offsetX, press.offsetX + dx].sort((a, b) => a - b);
          return this.redraw();
        }
        this.scroller.scrollTop = scrollTop - dy;
        this.show(start - dx / p.scale, end - dx / p.scale);
      },
      drop: () => {
        if (this.range) this.show(p.position(this.range[0]), p.position(this.range[1]));
        this.range = null;
      },
    });
  }

  // onOverviewPress moves the view to a click, or shows the range that is dragged over.
  onOverviewPress(press) {
    const at = dx => this.overview.position(press.offsetX + dx), half = (this.end - this.start) / 2;
    drag(press, {
      click: () => this.show(at(0) - half, at(0) + half),
      move: dx => this.show(at(Math.min(0, dx)), at(Math.max(0, dx))),
    });
  }

  targetOf(event) {
    return (event.offsetY > AXIS_HEIGHT && this.painter?.targetAt(event.offsetX, event.offsetY)) || {};
  }

  timeOf(event) {
    return this.axis.time(this.painter.position(event.offsetX));
  }

  onClick(event) {
    if (event.offsetX < LABEL_WIDTH) return;
    const {op, fault, time} = this.targetOf(event);
    if (op) this.state.selectOperation(op);
    else if (fault) this.state.selectFault(fault);
    else this.state.selectTime(time ?? this.timeOf(event));
  }

  onDoubleClick(event) {
    const {op, fault} = this.targetOf(event);
    if (op ?? fault) this.showItems([op ?? fault]);
    else this.zoom(0.25, this.painter.position(event.offsetX));
  }

  onHover(event) {
    const {op, fault, text} = event.buttons ? {} : this.targetOf(event), tooltip = byId('tooltip');
    this.canvas.style.cursor = op || fault ? 'pointer' : 'crosshair';
    tooltip.hidden = !(op || fault || text);
    if (op) tooltip.textContent = `#${op.id}, ${periodText(op.invoke, op.duration)}\n${this.state.model.describe(op)}`;
    else if (fault) tooltip.textContent = `${fault.Name}, ${periodText(fault.From, fault.To - fault.From)}`;
    else tooltip.textContent = typeof text === 'function' ? text(this.timeOf(event)) : text;
    tooltip.style.left = '0'; // for its natural width
    tooltip.style.left = Math.min(event.clientX + 14, innerWidth - tooltip.offsetWidth - 4) + 'px';
    tooltip.style.top = Math.min(event.clientY + 16, innerHeight - tooltip.offsetHeight - 4) + 'px';
  }
}

// drawLaneName draws the left column of a lane, and the line below it.
function drawLaneName(p, lane) {
  const y = lane.top + 10, bottom = lane.top + lane.height, room = LABEL_WIDTH - 16;
  const width = p.text(lane.name, 10, y, lane.color), note = lane.note ?? '';
  if (lane.scale) {
    p.text(note, 10, y + 14, COLORS.gray);
    const heights = [y - 2, bottom - 7];
    lane.scale.forEach((text, i) => p.text(text, LABEL_WIDTH - 6 - p.measure(text), heights[i], COLORS.gray));
  } else if (lane.height >= 2 * ROW && p.measure(note) > room - width - 6) {
    p.text(p.shorten(note, room), 10, y + 14, COLORS.gray);
  } else {
    p.text(p.shorten(note, room - width - 6), 16 + width, y, COLORS.gray);
  }
  p.addTarget(0, lane.top, LABEL_WIDTH - 6, lane.height, {text: `${lane.name} ${note}`});
  if (lane.endsSection) p.rect(0, bottom + SECTION_GAP / 2 - 0.5, p.width, 1, COLORS.failed);
  else p.rect(0, bottom - 1, p.width, 1, COLORS.grid);
}

// drag follows the pointer from a press to its release. If it hardly moves, that is a click.
function drag(press, {click, move, drop}) {
  if (press.button !== 0) return;
  const listeners = new AbortController(), options = {signal: listeners.signal};
  let hasMoved = false;
  addEventListener('pointermove', event => {
    const dx = event.clientX - press.clientX, dy = event.clientY - press.clientY;
    hasMoved ||= Math.hypot(dx, dy) > 4;
    if (hasMoved) move(dx, dy);
  }, options);
  addEventListener('pointercancel', () => listeners.abort(), options);
  addEventListener('pointerup', () => {
    listeners.abort();
    if (hasMoved) drop?.();
    else click();
  }, options);
}
