// Subscribes to a node's event feed and updates the page. If that node is down, fails over to another one.
import {Charts} from "./charts.js";
import {Picture} from "./group.js";
import {Methods} from "./methods.js";
import {Story, leaderOf, isUnreachable} from "./story.js";

/** A feed without events for this long is considered stalled. A closed connection is detected immediately. */
const SILENCE_MILLIS = 3000;

/** Nodes are polled at slightly different times, so progress within this skew is not shown as lag. */
const SKEW_SECONDS = 0.1;

const byId = id => document.getElementById(id);
const charts = new Charts();
const picture = new Picture(byId("nodes"), byId("links"));
const methods = new Methods(byId("busiest"), byId("slowest"));
const story = new Story(byId("story"));

let view = null;
/** Whether every node has been polled once. Changes before that are not reported as events. */
let primed = false;
let source = null;
let watchdog = 0;
let turn = 0;
let shownResults = "";

const plural = (count, noun) => `${count} ${noun}${count === 1 ? "" : "s"}`;

function figures(latest) {
  const all = [["results per second", latest.rate], ["median latency", latest.median], ["p99 latency", latest.high]];
  const list = byId("figures");
  if (!list.children.length) {
    all.forEach(([name]) => {
      const pair = list.appendChild(document.createElement("div"));
      pair.appendChild(document.createElement("dt")).textContent = name;
      pair.appendChild(document.createElement("dd"));
    });
  }
  all.forEach(([, value], i) => { list.children[i].lastChild.textContent = value; });
}

function summarize() {
  const leader = leaderOf(view);
  const halted = view.nodes.find(node => node.halted);
  const up = `${view.nodes.filter(node => !isUnreachable(node)).length} of ${plural(view.nodes.length, "node")} up.`;
  const text = halted ? `Halted: the instances on ${halted.node} diverge without a majority, so no results are released.`
    : leader ? `${leader.node} is the leader. ${up}` : `No leader. ${up}`;
  const summary = byId("summary");
  if (summary.textContent !== text) summary.textContent = text; // screen readers announce every assignment
  summary.className = halted || !leader ? "bad" : "";
  document.title = `${leader ? "leader " + leader.node : "no leader"} – ${view.group}`;
  byId("title").textContent = `${view.group} · ${view.application}`;
}

/** Lists the results as text, never as HTML. Rows are replaced only when they change, so that text can be selected. */
function results(lines) {
  const now = JSON.stringify(lines ?? null);
  if (now === shownResults) return;
  shownResults = now;
  byId("results-note").textContent = !lines
    ? "Hidden, because this port is not on a loopback address or the group has permissions. Use dsfm tail."
    : lines.length ? "Newest first. For all results, use dsfm tail." : "None yet.";
  const table = byId("results");
  table.hidden = !lines?.length;
  table.tBodies[0].replaceChildren();
  lines?.forEach(line => {
    const row = table.tBodies[0].insertRow();
    [line.sequence, line.input, line.output].forEach(text => { row.insertCell().textContent = text; });
  });
}

/** Shows a view. Nodes that the feed has not polled yet keep their previous state. */
function show(next) {
  const before = view;
  if (before) next.nodes = next.nodes.map(node =>
    node.pending && before.nodes.find(each => each.node === node.node) || node);
  view = next;
  const all = !next.nodes.some(node => node.pending);
  const marks = primed || all ? story.add(primed ? before : null, next) : [];
  primed = primed || all;
  const latest = charts.add(view, leaderOf(view), marks);
  document.body.dataset.pace = latest.perSecond > 1000 ? 3 : latest.perSecond > 50 ? 2 : latest.perSecond > 0 ? 1 : 0;
  summarize();
  figures(latest);
  methods.add(view);
  results(view.results);
  picture.draw(view, latest.perSecond * SKEW_SECONDS);
}

/** Reconnects without marking the node as down, since only this page's connection may have failed. */
function onLost() {
  clearTimeout(watchdog);
  source.close();
  document.body.dataset.lost = "";
  byId("summary").textContent = view ? "Lost the connection to the group. Reconnecting …" : "This node is not responding. Reconnecting …";
  turn++;
  setTimeout(connect, turn < 4 ? 0 : 500);
}

function connect() {
  const own = location.origin;
  const pages = view ? view.nodes.filter(node => node.page && node.node !== view.node).map(node => node.page) : [];
  const places = [...pages, own];
  const wait = () => {
    clearTimeout(watchdog);
    watchdog = setTimeout(onLost, SILENCE_MILLIS * (document.hidden ? 10 : 1));
  };
  source = new EventSource((turn === 0 ? own : places[(turn - 1) % places.length]) + "/events", {withCredentials: true});
  wait();
  source.onerror = onLost;
  source.onmessage = event => {
    turn = Math.min(turn, 1);
    wait();
    delete document.body.dataset.lost;
    show({...JSON.parse(event.data), time: Date.now()}); // the browser's clock, so that all feeds agree
  };
}

connect();
