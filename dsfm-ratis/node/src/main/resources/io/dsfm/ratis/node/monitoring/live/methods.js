// The busiest and the slowest methods of the node that serves the feed.
import {quantile, time} from "./charts.js";

const WINDOW_MILLIS = 30_000;
const STEP_MILLIS = 1000;
const ROWS = 5;

const sum = counts => counts.reduce((all, count) => all + count, 0);
const rate = perSecond => perSecond.toLocaleString("en-US", {maximumFractionDigits: perSecond < 10 ? 2 : 0});
const keyOf = each => `${each.instance} ${each.call} ${each.method}`;

/** The methods that were called between two readings. Every instance executes an input or timer, but only one a query. */
function between(before, after, bounds) {
  const earlier = new Map(before.methods.map(each => [keyOf(each), each.counts]));
  const merged = new Map();
  for (const each of after.methods) {
    const added = each.counts.map((count, i) => count - (earlier.get(keyOf(each))?.[i] ?? 0));
    const name = each.call === "input" ? each.method : `${each.method} (${each.call})`;
    const known = merged.get(name) ?? {calls: 0, counts: []};
    merged.set(name, {
      name,
      calls: each.call === "query" ? known.calls + sum(added) : Math.max(known.calls, sum(added)),
      counts: added.map((count, i) => count + (known.counts[i] ?? 0)),
    });
  }
  return [...merged.values()].filter(each => each.calls > 0).map(each => ({
    name: each.name,
    perSecond: each.calls * 1000 / (after.time - before.time),
    median: quantile(bounds, [], each.counts, 0.5),
    high: quantile(bounds, [], each.counts, 0.99),
  }));
}

export class Methods {
  constructor(busiest, slowest) {
    this.cards = [[busiest, each => each.perSecond], [slowest, each => each.high]];
    this.past = [];
  }

  add(view) {
    const uptime = view.nodes.find(node => node.node === view.node)?.uptime;
    const now = {node: view.node, uptime, time: view.time, methods: view.methods ?? []};
    const last = this.past.at(-1);
    if (last && (last.node !== now.node || last.uptime > now.uptime)) this.past = []; // these are other counters
    else if (last && now.time - last.time < STEP_MILLIS) return;
    this.past.push(now);
    while (this.past.length > 2 && now.time - this.past[0].time > WINDOW_MILLIS) this.past.shift();
    const called = this.past.length > 1 ? between(this.past[0], now, view.methodBounds) : [];
    this.cards.forEach(([card, rank]) => {
      card.hidden = !now.methods.length; // the application is not a service, or has had no call yet
      card.querySelector("p").textContent = called.length
        ? `Execution on ${view.node}, over the last ${Math.round((now.time - this.past[0].time) / 1000)} s.`
        : `No recent calls on ${view.node}.`;
      list(card.querySelector("table"), [...called].sort((a, b) => rank(b) - rank(a)).slice(0, ROWS));
    });
  }
}

/** Lists the methods as text, never as HTML. */
function list(table, methods) {
  table.hidden = !methods.length;
  table.tBodies[0].replaceChildren();
  for (const each of methods) {
    const row = table.tBodies[0].insertRow();
    [each.name, rate(each.perSecond), time(each.median), time(each.high)].forEach(text => { row.insertCell().textContent = text; });
  }
}
