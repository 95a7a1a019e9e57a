// The event list: describes the changes between two views of the group. Content is always set as text, never as HTML.

const KEPT = 200;
/** Outputs can be long; `dsfm status` shows them in full. */
const LENGTH = 240;

const short = text => text.length > LENGTH ? text.slice(0, LENGTH) + " …" : text;

export const isUnreachable = node => node.role === undefined;

/** The leader that is ready to serve. If two nodes claim leadership, the higher term wins. */
export const leaderOf = view => view.nodes.filter(node => node.role === "leader" && node.ready)
  .sort((one, other) => other.term - one.term)[0];

/** Returns the events as {text, mark, tone}, where mark is a short label for the charts. */
export function changes(before, after) {
  const found = [];
  const add = (tone, text, mark) => found.push({tone, text, mark});
  after.nodes.forEach(node => {
    const was = before.nodes.find(each => each.node === node.node);
    if (!was) add("good", `${node.node} joined the group`, `${node.node} joined`);
    if (!was) return;
    if (!isUnreachable(was) && isUnreachable(node)) {
      add("bad", `${node.node} is unreachable: ${node.reason}`, `${node.node} down`);
    } else if (isUnreachable(was) && !isUnreachable(node)) {
      add("good", `${node.node} is back`, `${node.node} back`);
    }
    if (isUnreachable(was) || isUnreachable(node)) return;
    if (node.uptime < was.uptime) add("", `${node.node} restarted`, `${node.node} restarted`);
    if (node.differences > was.differences) {
      add("bad", `${node.node} detected a divergence${node.input ? ` at input “${node.input}”` : ""}: ${node.outputs ? "outputs differ: " + node.outputs : short(node.difference)}`);
    }
    node.instances.forEach((instance, k) => {
      const old = was.instances[k];
      if (old?.variant !== instance.variant) return; // restarted with other variants
      const name = `${instance.variant} on ${node.node}`;
      const quarantined = instance.quarantines > old.quarantines; // use the counter, since the quarantine may already be over
      if (quarantined) add("bad", `${name} was quarantined: its outputs are not released`, `${instance.variant} quarantined`);
      if (instance.state === "trusted" && !quarantined && old.state === "restoring") {
        add("good", `${name} has restored its state`, `${instance.variant} restored`);
      } else if (instance.state === "trusted" && (quarantined || old.state !== "trusted")) {
        add("good", `${name} was rebuilt and is trusted again`, `${instance.variant} trusted`);
      }
    });
    if (node.halted && !was.halted) add("bad", `${node.node} halted: its instances diverge`, "halted");
    if (!node.halted && was.halted) add("good", `${node.node} is releasing results again`, "resumed");
  });
  before.nodes.filter(was => !after.nodes.some(node => node.node === was.node))
    .forEach(was => add("", `${was.node} was removed from the group`, `${was.node} removed`));
  const old = leaderOf(before);
  const now = leaderOf(after);
  if (now && (!old || old.node !== now.node)) add("good", `${now.node} became leader in term ${now.term}`, `${now.node} elected`);
  if (!now && old) add("bad", "no leader", "no leader");
  return found;
}

export class Story {
  constructor(list) {
    this.list = list;
  }

  /** Lists the new events and returns those to mark in the charts. */
  add(before, after) {
    const leader = leaderOf(after);
    const found = before ? changes(before, after)
      : [{tone: "", text: leader ? `${leader.node} is the leader in term ${leader.term}` : "no leader"}];
    found.forEach(each => {
      const line = document.createElement("li");
      const time = line.appendChild(document.createElement("time"));
      time.dateTime = new Date(after.time).toISOString();
      time.textContent = new Date(after.time).toLocaleTimeString("en-GB");
      const text = line.appendChild(document.createElement("span"));
      text.textContent = each.text;
      text.className = each.tone;
      this.list.prepend(line);
    });
    while (this.list.children.length > KEPT) this.list.lastChild.remove();
    return found.filter(each => each.mark);
  }
}
