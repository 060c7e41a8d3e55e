function byId(id) {
  return document.getElementById(id);
}

// element returns a new element. Children that are strings become text, never HTML; those that are false or
// empty are left out.
function element(tag, properties, ...children) {
  const e = Object.assign(document.createElement(tag), properties);
  e.append(...children.flat().filter(child => child));
  return e;
}

function note(text) {
  return element('span', {className: 'note'}, text);
}

function heading(text, zoom) {
  return element('h2', {}, zoom && element('button', {onclick: zoom}, 'Zoom to it'), text);
}

function tableRow(cells, properties = {}, tag = 'td') {
  return element('tr', properties, cells.map(cell => element(tag, {}, String(cell))));
}

function table(names, rows) {
  return element('table', {}, tableRow(names, {}, 'th'), rows);
}

function periodText(from, duration) {
  return `at ${formatTime(from, 1e3)}` + (duration > 0 ? ` for ${formatDuration(duration)}` : '');
}

// listRow returns a row that begins with a time.
function listRow(time, onclick, classes, ...children) {
  return element('div', {className: 'row ' + classes, onclick}, note(formatTime(time)), element('span', {}, children));
}

function operationRow(state, op) {
  const classes = op === state.op ? 'chosen' : op.isWrong ? 'wrong' : '';
  return listRow(op.invoke, () => state.selectOperation(op, true), classes,
    note(`#${op.id} process ${op.process} `), state.model.describe(op));
}

function faultRow(state, fault) {
  const place = fault.Nodes?.length ? ' on ' + fault.Nodes.map(nodeName).join(', ') : '';
  const duration = fault.To > fault.From ? ` for ${formatDuration(fault.To - fault.From)}` : '';
  return listRow(fault.From, () => state.selectFault(fault, true), fault === state.fault ? 'chosen' : '',
    fault.Name + place + duration + ' ', note(place || fault.Text === fault.Name ? '' : fault.Text));
}

function logRow(state, line) {
  const name = element('span', {style: `color: ${nodeColor(line.Node)}`}, nodeName(line.Node) + ' ');
  return listRow(line.At, () => state.selectTime(line.At, true), '', name, line.Text);
}

function showFindings(state) {
  byId('findings').hidden = !state.model.findings.length;
  byId('findings').replaceChildren(...state.model.findings.map(f => element(
    'div', {className: f === state.finding ? 'row chosen' : 'row', onclick: () => state.selectFinding(f)},
    element('b', {}, f.Name), ` ${f.Location} `, note(f.Detail))));
}

// showDetails shows the parts that describe the selection, and then the cluster at the time of the cursor.
function showDetails(state, parts) {
  byId('details').replaceChildren(element('div', {}, parts, momentDetails(state)));
  byId('details').scrollTop = 0;
}

function findingDetails(state, f) {
  const rows = f.ops.map(op => operationRow(state, op));
  return [
    heading(`${f.Name} ${f.Location}`, () => state.showFinding()),
    element('pre', {}, f.Detail), f.Meaning && element('p', {className: 'note'}, f.Meaning), ...rows,
  ];
}

const OUTCOMES = {
  ok: 'succeeded', fail: 'failed, without an effect', maybe: 'outcome unknown', pending: 'no response',
  corrupt: 'corrupt response',
};

function operationDetails(state, op) {
  const findings = state.model.findings.filter(f => f.ops.includes(op));
  return [
    heading(`#${op.id}: ${op.kind} by process ${op.process}`, () => state.timeline.showItems([op])),
    element('p', {className: 'note'}, `${periodText(op.invoke, op.duration)}; ${OUTCOMES[op.outcome]}`),
    element('pre', {}, state.model.describe(op).replace(' → ', '\n→ ')),
    ...findings.slice(0, 3).map(f => element(
      'div', {className: 'row wrong', onclick: () => state.selectFinding(f)}, `${f.Name}: ${f.Detail}`)),
    ...recordDetails(state, op, findings),
  ];
}

// The details list at most so many records of an operation.
const MAX_RECORDS = 200;

// recordDetails returns the records of an operation. Those that a finding names are highlighted, and come first.
function recordDetails(state, op, findings) {
  if (!op.values.length) return [];
  const matches = findings.flatMap(f => [...f.Detail.matchAll(/offsets? (\d+)/g)]);
  const named = new Set(matches.map(match => Number(match[1])));
  const records = op.values.map((value, i) => ({value, offset: op.offsets[i], isNamed: named.has(op.offsets[i])}));
  const rows = records.sort((a, b) => b.isNamed - a.isNamed).slice(0, MAX_RECORDS).map(({value, offset, isNamed}) => {
    const query = offset < 0 ? `value:${value}` : `offset:${offset} value:${value}`;
    return tableRow([offset < 0 ? 'unknown' : offset, value],
      {className: isNamed ? 'link wrong' : 'link', onclick: () => state.findRecord(op.partition, query)});
  });
  const title = rows.length < op.count ? `${rows.length} of ${op.count} records` : 'Records';
  return [
    element('h3', {}, title, ' ', note('(click one to list the operations that have it)')),
    element('div', {className: 'records'}, table(['offset', 'value'], rows)),
  ];
}

function faultDetails(state, fault) {
  return [
    heading(fault.Name, () => state.timeline.showItems([fault])),
    element('p', {className: 'note'}, periodText(fault.From, fault.To - fault.From)), element('pre', {}, fault.Text),
  ];
}

// momentDetails returns the chosen partition at the time of the cursor, and the faults that last or came just before.
function momentDetails(state) {
  const {partition, time, model} = state, parts = [];
  if (partition) {
    const s = stateAt(partition.states, time), seen = stateAt(observedHighWatermarks(partition), time);
    const replicas = [...partition.replicas.values()].map(states => stateAt(states, time)).filter(r => r);
    const rows = replicas.map(r => tableRow([r.Node, r.Role, r.Epoch, r.Start, r.HighWatermark, r.Synced, r.End]));
    parts.push(element('h3', {}, `${partition.name} at ${formatTime(time, 1e3)}`),
      s && element('p', {}, `${s.Leader < 0 ? '' : 'leader: '}${leaderText(s)}; ${isrText(s)}`),
      rows.length ? table(['node', 'role', 'epoch', 'start', 'high watermark', 'synced end', 'end'], rows)
        : element('p', {}, `last high watermark that a client got: ${seen?.HighWatermark ?? 'none'}`));
  }
  const before = model.faults.filter(f => f.From <= time);
  const faults = before.filter((f, i) => f.To >= time || i >= before.length - 2);
  if (faults.length) parts.push(element('h3', {}, 'Last faults'), ...faults.map(f => faultRow(state, f)));
  return parts;
}

// A list shows so many rows before and after the cursor, and more on request.
const LIST_ROWS = 100;

// showList shows the items around the cursor, with a line at its time.
function showList(state, {id, items, timeOf, rowOf, empty}, reach = LIST_ROWS) {
  const panel = byId(id), split = countBefore(items, x => timeOf(x) <= state.time);
  const first = Math.max(0, split - reach), last = Math.min(items.length, split + reach);
  const rows = (from, to) => items.slice(from, to).map(x => rowOf(state, x));
  const more = (count, word, target) => count > 0 && element('button', {
    onclick() {
      showList(state, {id, items, timeOf, rowOf, empty}, 2 * reach);
      byId(id).querySelectorAll('.row')[target - Math.max(0, split - 2 * reach)].scrollIntoView({block: 'center'});
    },
  }, `${formatNumber(count)} ${word}`);
  const moment = element('div', {className: 'moment'}, formatTime(state.time, 1e3));
  const children = items.length
    ? [more(first, 'earlier', first), ...rows(first, split), moment, ...rows(split, last),
      more(items.length - last, 'later', last)]
    : [note(byId('search').value ? 'Nothing matches.' : empty)];
  panel.replaceChildren(...children.filter(child => child));
  panel.scrollTop = moment.offsetTop - panel.clientHeight * 0.7;
}

// matcher returns a function that reports whether a text has all words.
function matcher(words) {
  const lower = words.map(word => word.toLowerCase());
  return text => lower.every(word => text.toLowerCase().includes(word));
}

// findOperations returns the operations that match a search. "offset:7 value:9" finds those with that offset in the
// chosen partition, and those with that value anywhere. "process:3" and "#12" are exact, too.
function findOperations(state, words) {
  const take = prefix => words.filter(word => word.startsWith(prefix)).map(word => word.slice(prefix.length));
  const offsets = take('offset:').map(Number), values = take('value:');
  const processes = take('process:').map(Number), ids = take('#').map(Number);
  const matches = matcher(words.filter(word => !/^(offset:|value:|process:|#)/.test(word)));
  const hasRecord = op => values.some(v => op.values.includes(v) || op.values.includes(`"${v}"`)) ||
    (op.partition === state.partition?.index && offsets.some(offset => op.offsets.includes(offset)));
  return state.model.sortedOps.filter(op => {
    if (ids.length) return ids.includes(op.id);
    if (offsets.length + values.length ? !hasRecord(op) : !state.includes(op)) return false;
    if (processes.length && !processes.includes(op.process)) return false;
    return !words.length || matches(state.model.describe(op));
  });
}

// showLists fills the list that is visible.
function showLists(state) {
  const words = byId('search').value.match(/(?:"[^"]*"|\S)+/g) ?? [], matches = matcher(words), {model} = state;
  const lists = {
    log: () => ({
      items: model.logs.filter(line => matches(`${nodeName(line.Node)} ${line.Text}`)), timeOf: line => line.At,
      rowOf: logRow, empty: 'This page has no log lines of the nodes.',
    }),
    operations: () => ({
      items: findOperations(state, words), timeOf: op => op.invoke, rowOf: operationRow, empty: 'No operations.',
    }),
    faults: () => ({
      items: model.faults.filter(f => matches(`${f.Name} ${f.Text}`)), timeOf: f => f.From,
      rowOf: faultRow, empty: 'No faults.',
    }),
  };
  byId('search').placeholder = state.list === 'operations' ? 'text, offset:7, value:9, process:3' : 'search';
  showList(state, {id: state.list, ...lists[state.list]()});
}

const VIEW_VERDICTS = {Ok: 'linearizable', Illegal: 'not linearizable', Unknown: 'undecided'};

// showPorcupine shows a page of Porcupine's visualizer, scrolled to its first error.
function showPorcupine(view) {
  byId('view').hidden = !view;
  if (!view) {
    byId('view-note').textContent = 'This history has no window for Porcupine. It does not check logs that may ' +
      'have gaps, from compaction or transactions.';
    return;
  }
  const rows = view.Processes.map((process, row) => `${row} = process ${process}`).join(', ');
  byId('view-note').textContent = `One window of ${view.Ops.length} operations. Rows: ${rows}.`;
  const jump = `<script>addEventListener('load', () => requestAnimationFrame(() =>
    document.querySelector('#jump-link').dispatchEvent(new Event('click'))))<\/script>`;
  byId('view-frame').replaceChildren(element('iframe', {sandbox: 'allow-scripts', srcdoc: view.HTML + jump}));
}
