// The outline around machines that fail together, with a button for each thing they share.

import type { ComponentChildren } from "preact";
import type { Topology } from "../answers";
import { Icon } from "../icons";
import { has, type Moment } from "../story";
import { useTexts, useWords } from "../words";
import type { Do } from "./board";
import { type Group, isWorking } from "./groups";
import { usePermit } from "./permit";
import { TEXTS } from "./words";

interface Props {
  topology: Topology;
  moment: Moment;
  groups: Group[];
  /** The number of machines inside. */
  count: number;
  act: Do;
  isLocked: boolean;
  children: ComponentChildren;
}

interface Control {
  works: boolean;
  icon: ComponentChildren;
  text: string;
  title: string;
  step: Parameters<Do>[number];
}

export function Enclosure({ topology, moment, groups, count, act, isLocked, children }: Props) {
  const words = useWords();
  const texts = useTexts(TEXTS);
  const permit = usePermit();
  const controls = groups.map((group): Control => {
    const { name } = group;
    // A name such as site1 already tells the kind.
    const caption = (full: string) => (name.toLowerCase().includes(group.kind) ? name : full);
    const kind = topology.components.find((component) => component === group)?.kind;
    if (kind) {
      const works = isWorking(moment, name);
      return {
        works,
        icon: <Icon name={kind === "power" ? "bolt" : kind} />,
        text: caption(words.component[kind](name)),
        title: works ? words.fails(name) : words.works(name),
        step: { do: "happen", event: `${name}.failure` },
      };
    }
    const works = group.nodes.some((node) => has(moment, "node.up", node));
    const nodes = group.nodes.map((node) => topology.nodes[node] ?? "");
    return {
      works,
      icon: <Icon name="power" />,
      text: caption(`${texts.domains[group.kind] ?? group.kind} ${name}`),
      title: works ? texts.all_off(name) : texts.all_on(name),
      step: { do: works ? "power_off" : "start", nodes },
    };
  });
  if (controls.length === 0) {
    return <>{children}</>;
  }
  return (
    <div
      class={`enclosure ${controls.every(({ works }) => works) ? "" : "off"}`}
      style={{ "--count": count }}
    >
      <div class="components">
        {controls.map(({ works, icon, text, title, step }) => (
          <button
            key={text}
            type="button"
            disabled={isLocked || !permit(step)}
            aria-pressed={!works}
            title={title}
            onClick={() => act(step)}
          >
            {icon} {text}: {works ? words.on : words.off}
          </button>
        ))}
      </div>
      {children}
    </div>
  );
}
