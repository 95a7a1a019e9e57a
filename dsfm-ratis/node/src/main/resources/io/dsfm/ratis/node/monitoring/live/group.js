// Draws the nodes: their roles, their log indexes, which instance is first, and the links between them.
import {isUnreachable, leaderOf} from "./story.js";

const STAGES = ["appended", "executed", "committed", "released"];
const SVG = "http://www.w3.org/2000/svg";
/** Win rates cover this many views. */
const RACE_VIEWS = 12;

const number = value => value.toLocaleString("en-US");
const plural = (count, noun) => `${number(count)} ${noun}${count === 1 ? "" : "s"}`;
const lead = nanos => nanos >= 1e6 ? `${(nanos / 1e6).toFixed(1)} ms` : `${Math.round(nanos / 1e3)} µs`;

const make = (parent, tag, className, text) => {
  const made = parent.appendChild(document.createElement(tag));
  if (className) made.className = className;
  if (text !== undefined) made.textContent = text;
  return made;
};

const role = (node, leader) => isUnreachable(node) ? "unreachable"
  : node.role === "leader" ? node.ready ? "leader" : "leader, not ready"
  : node.role === "candidate" ? "candidate"
  : leader ? `follower of ${leader.node}` : "waiting for a leader";

/** One node's card, built once and updated in place. */
class Card {
  constructor(list, node) {
    this.box = make(list, "li");
    this.box.dataset.node = node.node;
    const head = make(this.box, "div", "head");
    this.name = make(head, "h3", "", node.node);
    this.badge = make(head, "span", "badge");
    this.note = make(this.box, "p", "note");
    const lane = make(this.box, "div", "lane");
    lane.ariaHidden = "true";
    const figures = make(this.box, "dl", "fronts");
    this.dots = STAGES.map(stage => make(lane, "i", stage));
    this.values = STAGES.map(stage => {
      const pair = make(figures, "div");
      make(pair, "dt", stage, stage);
      return make(pair, "dd");
    });
    this.instances = make(this.box, "ul", "instances");
    this.past = [];
  }

  /** {newest} is the index that every node should have reached. */
  draw(node, leader, newest) {
    const silent = isUnreachable(node);
    this.box.dataset.state = silent ? "silent" : node.role === "leader" && !node.ready ? "candidate" : node.role;
    this.badge.textContent = role(node, leader);
    const trouble = silent ? node.reason : node.troubles.join("; ");
    this.note.textContent = trouble || `${plural(node.clients, "connection")}, ${plural(node.sessions, "session")}`;
    this.note.classList.toggle("bad", trouble !== "");
    if (silent) return;
    this.box.dataset.known = "";
    STAGES.forEach((stage, i) => {
      // Lag behind the group's newest entry, on a logarithmic scale.
      const behind = Math.max(0, newest - node.appended) + Math.max(0, node.appended - node[stage]);
      this.dots[i].style.left = `${Math.max(3, 95 - 22 * Math.log10(1 + behind) - 2 * i)}%`;
      this.values[i].textContent = number(node[stage]);
    });
    this.race(node);
  }

  race(node) {
    this.past.push(node.instances.map(instance => instance.first));
    if (this.past.length > RACE_VIEWS) this.past.shift();
    while (this.instances.children.length > node.instances.length) this.instances.lastChild.remove();
    while (this.instances.children.length < node.instances.length) {
      const line = make(this.instances, "li");
      const text = make(line, "div", "race");
      make(text, "span");
      make(text, "span");
      make(make(line, "div", "track"), "i");
    }
    const gained = node.instances.map((instance, i) => Math.max(0, instance.first - (this.past[0][i] ?? instance.first)));
    const all = gained.reduce((sum, each) => sum + each, 0);
    node.instances.forEach((instance, i) => {
      const line = this.instances.children[i];
      const trusted = instance.state === "trusted" || instance.state === "";
      const share = all ? gained[i] / all : 0;
      line.classList.toggle("bad", !trusted && instance.state !== "restoring");
      line.dataset.state = instance.state;
      line.querySelector(".race").firstChild.textContent = instance.variant;
      line.querySelector(".race").lastChild.textContent = !trusted ? instance.state
        : node.instances.length === 1 ? "only instance"
          : all ? `first ${Math.round(100 * share)} %${instance.lead ? `, by ${lead(instance.lead)}` : ""}` : "idle";
      line.querySelector(".track i").style.width = trusted ? `${100 * (node.instances.length === 1 && all ? 1 : share)}%` : "0";
    });
  }
}

export class Picture {
  constructor(list, links) {
    this.list = list;
    this.links = links;
    this.cards = new Map();
    addEventListener("resize", () => this.view && this.connect());
  }

  draw(view, slack) {
    this.view = view;
    const leader = leaderOf(view);
    const newest = Math.max(0, ...view.nodes.filter(node => !isUnreachable(node)).map(node => node.appended)) - slack;
    this.cards.forEach((card, name) => {
      if (view.nodes.some(node => node.node === name)) return;
      card.box.remove();
      this.cards.delete(name);
    });
    view.nodes.forEach(node => {
      if (!this.cards.has(node.node)) this.cards.set(node.node, new Card(this.list, node));
      this.cards.get(node.node).draw(node, leader, newest);
    });
    this.connect();
  }

  /** Draws a link from the leader to each other node: above the cards, or beside them if they are stacked. */
  connect() {
    const leader = leaderOf(this.view);
    const frame = this.links.getBoundingClientRect();
    const place = node => {
      const box = this.cards.get(node.node).box.getBoundingClientRect();
      return {x: box.left - frame.left + box.width / 2, y: box.top - frame.top, left: box.left - frame.left, middle: box.top - frame.top + 30};
    };
    const others = leader ? this.view.nodes.filter(node => node !== leader) : [];
    while (this.links.children.length > others.length) this.links.lastChild.remove();
    while (this.links.children.length < others.length) this.links.appendChild(document.createElementNS(SVG, "path"));
    others.forEach((node, i) => {
      const from = place(leader);
      const to = place(node);
      const beside = Math.abs(from.x - to.x) < 5;
      const high = Math.min(from.y, to.y) - 24 - Math.min(40, Math.abs(from.x - to.x) / 14);
      this.links.children[i].setAttribute("d", beside
        ? `M ${from.left} ${from.middle} C ${from.left - 14} ${from.middle}, ${to.left - 14} ${to.middle}, ${to.left} ${to.middle}`
        : `M ${from.x} ${from.y} C ${from.x} ${high}, ${to.x} ${high}, ${to.x} ${to.y}`);
      this.links.children[i].setAttribute("class", isUnreachable(node) ? "cut" : "");
    });
  }
}
