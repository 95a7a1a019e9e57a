// Charts of latency and throughput over the last two minutes, annotated with events.

const SPAN_SECONDS = 120;
const SPAN_SECONDS_FIRST = 30;
/** Labels closer together than this fraction of the width are stacked. */
const CLOSE = 0.22;
/** Percentiles cover this many views (two seconds). */
const WINDOW = 8;
const RATE_WINDOW = 4;

const css = name => getComputedStyle(document.documentElement).getPropertyValue(name).trim();
export const time = micros => micros == null ? "–" : micros >= 1e6 ? `${(micros / 1e6).toFixed(2)} s`
  : micros >= 1e3 ? `${(micros / 1e3).toFixed(micros >= 1e4 ? 0 : 1)} ms` : `${Math.round(micros)} µs`;
const number = value => value == null ? "–" : Math.round(value).toLocaleString("en-US");

/** Sums the histograms of all release levels, which share their buckets. */
const counted = node => node.times.reduce((sum, times) => times.counts.map((count, i) => count + (sum[i] ?? 0)), []);

/** The quantile of the samples between two histogram readings, in microseconds; null if there are none. */
export function quantile(bounds, before, after, share) {
  const added = after.map((count, i) => count - (before[i] ?? 0));
  const all = added.reduce((sum, count) => sum + count, 0);
  if (all <= 0 || added.some(count => count < 0)) return null;
  let left = share * all;
  const bucket = added.findIndex(count => (left -= count) <= 0);
  if (bucket >= bounds.length) return bounds[bounds.length - 1] / 1e3;
  const low = bucket === 0 ? bounds[0] / 2 : bounds[bucket - 1];
  return low * (bounds[bucket] / low) ** (1 + left / added[bucket]) / 1e3;
}

export class Charts {
  constructor() {
    this.past = [];
    this.data = {at: [], median: [], high: [], rate: []};
    this.marks = [];
    this.plots = [];
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => this.build());
    let pending = 0;
    addEventListener("resize", () => { clearTimeout(pending); pending = setTimeout(() => this.build(), 150); });
  }

  /** Adds a view and returns the latest figures as text. */
  add(view, leader, marks) {
    const at = view.time / 1000;
    const sequence = Math.max(0, ...view.nodes.map(node => node.sequence ?? 0));
    this.past.push({at, sequence, node: leader?.node, uptime: leader?.uptime, counts: leader ? counted(leader) : []});
    if (this.past.length > WINDOW + 1) this.past.shift();
    const now = this.past[this.past.length - 1];
    const since = this.past[Math.max(0, this.past.length - 1 - RATE_WINDOW)];
    const rate = now.at > since.at ? Math.max(0, now.sequence - since.sequence) / (now.at - since.at) : null;
    const first = this.past.find(each => each.node === now.node && each.uptime <= now.uptime);
    const bounds = leader?.times[0]?.bounds ?? [];
    const of = share => leader && first !== now ? quantile(bounds, first.counts, now.counts, share) : null;
    const {data} = this;
    [[data.at, at], [data.median, of(0.5)], [data.high, of(0.99)], [data.rate, rate]].forEach(([list, value]) => list.push(value));
    while (data.at[0] < at - SPAN_SECONDS) Object.values(data).forEach(list => list.shift());
    marks.forEach(({mark, tone}) => this.marks.push({at, text: mark, color: tone === "good" ? "--good" : tone === "bad" ? "--bad" : "--soft"}));
    this.marks = this.marks.filter(mark => mark.at >= at - SPAN_SECONDS);
    if (!document.hidden) this.draw();
    const last = list => list[list.length - 1];
    return {perSecond: rate ?? 0, rate: number(rate), median: time(last(data.median)), high: time(last(data.high))};
  }

  draw() {
    if (!this.plots.length) this.build();
    const {at, median, high, rate} = this.data;
    const end = at[at.length - 1];
    [[at, median, high], [at, rate]].forEach((data, i) => this.plots[i].batch(() => {
      this.plots[i].setData(data, false);
      this.plots[i].setScale("x", {min: Math.min(at[0], end - SPAN_SECONDS_FIRST), max: end});
    }));
  }

  build() {
    this.plots.splice(0).forEach(plot => plot.destroy());
    const axis = more => ({stroke: css("--soft"), grid: {stroke: css("--line"), width: 1}, ticks: {stroke: css("--line"), width: 1},
      font: "12px system-ui, sans-serif", size: 60, ...more});
    const line = (label, color, show, more) => ({label, stroke: css(color), width: 2, points: {show: false}, value: (u, v) => show(v), ...more});
    const x = {label: "time", value: (u, v) => v == null ? "–" : new Date(v * 1000).toLocaleTimeString("en-GB")};
    const clock = axis({size: 34, values: (u, splits) => splits.map(v => new Date(v * 1000).toLocaleTimeString("en-GB")), space: 90});
    const plot = (id, options) => {
      const box = document.getElementById(id);
      this.plots.push(new uPlot({width: box.clientWidth, height: 230, cursor: {y: false}, hooks: {draw: [u => this.mark(u)]}, ...options},
        [[], ...options.series.slice(1).map(() => [])], box));
    };
    const powers = [1, 10, 100, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8];
    plot("latency", {
      scales: {x: {time: false}, y: {distr: 3, log: 10, range: (u, low, high) => low == null ? [100, 1e4]
        : [10 ** Math.floor(Math.log10(low)), 10 ** Math.ceil(Math.log10(high * 1.01))]}},
      axes: [clock, axis({values: (u, splits) => splits.map(v => powers.includes(v) ? time(v) : "")})],
      series: [x, line("median", "--committed", time), line("p99", "--executed", time)],
    });
    plot("rate", {
      scales: {x: {time: false}, y: {range: (u, low, high) => [0, Math.max(10, (high ?? 0) * 1.1)]}},
      axes: [clock, axis({values: (u, splits) => splits.map(number)})],
      series: [x, line("results per second", "--released", number, {fill: css("--released") + "33"})],
    });
    if (this.data.at.length) this.draw();
  }

  /** Draws a labeled vertical line for each event. */
  mark(plot) {
    const {ctx, bbox} = plot;
    const ratio = devicePixelRatio;
    ctx.save();
    ctx.lineWidth = ratio;
    ctx.font = `${11 * ratio}px system-ui, sans-serif`;
    let row = 0;
    let before = -Infinity;
    this.marks.forEach(mark => {
      const x = plot.valToPos(mark.at, "x", true);
      if (x < bbox.left) return;
      row = x - before < CLOSE * bbox.width ? row + 1 : 0;
      before = x;
      ctx.strokeStyle = ctx.fillStyle = css(mark.color);
      ctx.setLineDash([4 * ratio, 3 * ratio]);
      ctx.beginPath();
      ctx.moveTo(x, bbox.top);
      ctx.lineTo(x, bbox.top + bbox.height);
      ctx.stroke();
      const late = x > bbox.left + bbox.width * 0.8;
      ctx.textAlign = late ? "right" : "left";
      ctx.fillText(mark.text, x + (late ? -4 : 4) * ratio, bbox.top + (12 + 13 * (row % 13)) * ratio);
    });
    ctx.restore();
  }
}
