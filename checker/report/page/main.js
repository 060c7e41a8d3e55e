// The timeline has lanes for at most so many operations of a finding.
const MAX_FINDING_LANES = 5;

// A finding without operations is shown with at most so many earlier events, and at most so much time before it.
const MAX_LEADING_EVENTS = 8, MAX_LEADING_TIME = 5 * SECOND;

// State is what the user has chosen: a finding, a partition, the time of the cursor, and an operation or a fault.
// Its methods update all parts of the page.
class State {
  constructor(model) {
    this.model = model;
    this.finding = this.op = this.fault = null;
    this.time = model.axis.time(0);
    this.onlyPartition = false;
    this.showsMessages = true;
    this.list = model.logs.length ? 'log' : 'operations';
    this.timeline = new Timeline(this);
  }

  // findingOps returns the last operations of the finding. The wrong one comes last.
  findingOps() {
    return this.finding?.ops.slice(-MAX_FINDING_LANES) ?? [];
  }

  // includes reports whether the filter lets an operation through. Those on no partition always pass.
  includes(op) {
    return !this.onlyPartition || op.partition < 0 || op.partition === this.partition?.index;
  }

  setPartition(index, only = this.onlyPartition) {
    this.partition = this.model.partitions[index] ?? this.partition;
    this.onlyPartition = byId('only-partition').checked = only;
    byId('partition').value = this.partition?.index;
  }

  selectFinding(finding) {
    this.finding?.ops.forEach(op => op.isOffending = false);
    this.finding = finding;
    finding.ops.forEach(op => op.isOffending = true);
    const partition = finding.Partition >= 0 ? finding.Partition : finding.ops.at(-1)?.partition ?? -1;
    this.setPartition(partition, finding.Partition >= 0);
    this.select({time: finding.At >= 0 ? finding.At : this.time, describe: () => findingDetails(this, finding)});
    this.showFinding();
    showFindings(this);
  }

  // leadingEvents returns the last faults before the finding, and the last changes of its partition's leader and ISR.
  leadingEvents() {
    const {finding, model} = this;
    const events = [...model.faults, ...model.partitions[finding.Partition]?.states ?? []];
    return events.filter(e => e.start < finding.start && e.start >= finding.start - MAX_LEADING_TIME)
      .sort((a, b) => a.start - b.start).slice(-MAX_LEADING_EVENTS);
  }

  // showFinding shows all operations of the finding, or else the events that lead to it. A record that is missing from
  // the final read was lost at some time before that read, so the view then includes it.
  showFinding() {
    const {finding, timeline} = this;
    const reads = this.model.annotations.filter(m => m.Kind === 'final-read' && finding.Detail.includes('final read'));
    const first = this.leadingEvents()[0];
    if (finding.ops.length) timeline.showItems([...finding.ops, ...reads]);
    else if (first) timeline.showItems([{start: first.start, end: finding.start}]);
    else if (finding.At >= 0) timeline.show(Math.max(0, finding.start - MAX_LEADING_TIME), finding.start + 200 * MS);
    else timeline.showAll();
    timeline.scroller.scrollTop = 0;
  }

  selectOperation(op, reveals) {
    this.setPartition(op.partition);
    this.select({op, time: op.invoke + op.duration, reveals, describe: () => operationDetails(this, op)});
  }

  selectFault(fault, reveals) {
    this.select({fault, time: fault.From, reveals, describe: () => faultDetails(this, fault)});
  }

  selectTime(time, reveals) {
    this.select({time, reveals, describe: () => []});
  }

  // select moves the cursor. describe returns the details of the selection.
  select({op, fault, time, reveals, describe}) {
    Object.assign(this, {op, fault, time, describe});
    if (reveals) this.timeline.reveal(this.model.axis.position(time));
    this.update();
  }

  update() {
    showDetails(this, this.describe());
    showLists(this);
    this.timeline.redraw();
  }

  // findRecord lists the operations that a search for a record finds.
  findRecord(partition, query) {
    this.setPartition(partition);
    this.showList('operations', query);
  }

  showList(name, query = '') {
    this.list = name;
    byId('search').value = query;
    chooseTab('list-tabs', name);
    showLists(this);
  }

  // showTab shows the timeline, or Porcupine's view of the window with the finding, or else of the partition.
  showTab(name) {
    chooseTab('main-tabs', name);
    byId('controls').hidden = name !== 'timeline';
    if (name !== 'porcupine') return;
    const {views} = this.model;
    const view = views.find(v => v.Ops.includes(this.finding?.ops.at(-1)?.id)) ??
      views.find(v => v.Partition === this.partition?.index) ?? views[0];
    byId('view').value = views.indexOf(view);
    showPorcupine(view);
  }
}

function chooseTab(tabs, name) {
  for (const button of byId(tabs).children) {
    button.classList.toggle('chosen', button.dataset.panel === name);
    byId(button.dataset.panel).hidden = button.dataset.panel !== name;
  }
}

function fillControls(model) {
  const byName = [...model.partitions].sort((a, b) => a.name.localeCompare(b.name, 'en', {numeric: true}));
  for (const p of byName) byId('partition').add(new Option(p.name, p.index));
  model.views.forEach((v, i) => byId('view').add(new Option(`${v.Title}: ${VIEW_VERDICTS[v.Verdict]}`, i)));
  byId('messages-label').hidden = !model.messages.length;
  for (const name of ['produce', 'fetch', 'other', 'failed', 'unknown', 'fault']) {
    byId('legend').append(element('i', {style: `background: ${COLORS[name]}`}), name);
  }
}

function connectControls(state) {
  const {timeline} = state;
  const on = (id, type, handler) => byId(id)?.addEventListener(type, event => handler(event.target));
  const onChange = (id, change) => on(id, 'change', input => {
    change(input);
    state.update();
  });
  onChange('partition', input => state.setPartition(Number(input.value)));
  onChange('only-partition', input => state.onlyPartition = input.checked);
  onChange('messages', input => state.showsMessages = input.checked);
  on('view', 'change', input => showPorcupine(state.model.views[input.value]));
  on('search', 'input', () => showLists(state));
  on('main-tabs', 'click', button => button.dataset.panel && state.showTab(button.dataset.panel));
  on('list-tabs', 'click', button => button.dataset.panel && state.showList(button.dataset.panel));
  on('zoom-in', 'click', () => timeline.zoom(0.4));
  on('zoom-out', 'click', () => timeline.zoom(2.5));
  on('zoom-all', 'click', () => timeline.showAll());
  on('copy', 'click', () => {
    getSelection().selectAllChildren(byId('command'));
    navigator.clipboard?.writeText(byId('command').textContent);
  });
  const keys = {
    '+': () => timeline.zoom(0.5), '=': () => timeline.zoom(0.5), '-': () => timeline.zoom(2),
    '0': () => timeline.showAll(), 'ArrowLeft': () => timeline.pan(-0.2), 'ArrowRight': () => timeline.pan(0.2),
  };
  addEventListener('keydown', event => {
    const isForUs = !event.ctrlKey && !event.metaKey && !event.target.matches('select, [type=search]');
    if (isForUs) keys[event.key]?.();
  });
}

// start shows the first finding, or else the whole run with the partition that has most produces.
async function start() {
  const model = new Model(await unpack(byId('data').textContent));
  const state = new State(model);
  fillControls(model);
  connectControls(state);
  chooseTab('main-tabs', 'timeline');
  chooseTab('list-tabs', state.list);
  showFindings(state);
  const writes = partition => partition.ops.filter(op => op.kind === 'produce').length;
  state.setPartition(model.partitions.map(p => [writes(p), p.index]).sort((a, b) => b[0] - a[0])[0]?.[1]);
  const hint = element('p', {className: 'note'}, 'Click an operation, a fault, or any moment of the timeline.');
  if (model.findings.length) state.selectFinding(model.findings[0]);
  else state.select({time: model.axis.time(model.axis.length), describe: () => [hint]});
  return state;
}

// started gives the State to tests.
const started = start().catch(error => {
  byId('details').textContent = `The page cannot be shown: ${error}`;
  throw error;
});
