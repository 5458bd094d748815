// The drawing: a row for each tier, and a column for each site. A machine spans the tiers that it runs,
// and a host is drawn around its virtual machines.

import { useState } from "preact/hooks";
import { Icon } from "../icons";
import { useTexts } from "../words";
import type { Draft } from "./draft";
import { StackControls, Tiers } from "./tiers";
import type { Drawing, Machine, Offer } from "./types";
import { TEXTS } from "./words";

interface Props {
  drawing: Drawing;
  draft: Draft;
}

/** The first and the last tier of a machine. A witness stands beside the last tier of all. */
function rowsOf({ name }: Machine, { architecture: { tiers } }: Drawing): [number, number] {
  const rows = tiers.flatMap(({ machines }, row) => (machines.includes(name) ? [row] : []));
  return [rows[0] ?? tiers.length - 1, rows.at(-1) ?? tiers.length - 1];
}

type Group = [Machine, ...Machine[]];

function grouped<K>(machines: Machine[], keyOf: (machine: Machine) => K): Map<K, Group> {
  const groups = new Map<K, Group>();
  for (const machine of machines) {
    const key = keyOf(machine);
    const earlier = groups.get(key);
    groups.set(key, earlier ? [...earlier, machine] : [machine]);
  }
  return groups;
}

export function Canvas({ drawing, draft }: Props) {
  const texts = useTexts(TEXTS);
  const [target, setTarget] = useState<string>();
  const { architecture } = drawing;
  const byHost = grouped(drawing.machines, (machine) => machine.host);
  /** Machines that span the same tiers share a rack. */
  const racks = (machines: Machine[]) =>
    [...grouped(machines, (machine) => rowsOf(machine, drawing).join())].map(([key, rack]) => {
      const [first, last] = rowsOf(rack[0], drawing);
      // Grid lines count from the end, which a site and a host have in common.
      const line = (row: number) => row - architecture.tiers.length - 1;
      return (
        <div
          key={key}
          class={first < last ? "rack tall" : "rack"}
          style={{ gridRow: `${line(first)} / ${line(last + 1)}` }}
        >
          {rack.map((machine) => (
            <Card
              key={machine.name}
              machine={machine}
              drawing={drawing}
              draft={draft}
              hover={setTarget}
            />
          ))}
        </div>
      );
    });
  const cards = (site: string | null) => {
    const physical = (byHost.get(null) ?? []).filter((machine) => machine.site === site);
    const hosts = physical.filter(({ name }) => byHost.has(name));
    return [
      ...hosts.map((host) => (
        <div key={host.name} class="host" data-host={host.name}>
          {racks([host, ...(byHost.get(host.name) ?? [])])}
        </div>
      )),
      ...racks(physical.filter(({ name }) => !byHost.has(name))),
    ];
  };
  const outside = cards(null);
  return (
    <>
      <p class="buttons">
        <StackControls architecture={architecture} draft={draft} />
        {drawing.offers.map((offer) => (
          <OfferButton key={offer.label} offer={offer} draft={draft} />
        ))}
      </p>
      <div class="canvas" style={{ "--rows": architecture.tiers.length + 1 }}>
        <Tiers architecture={architecture} draft={draft} />
        {drawing.sites.map(({ name, remove }) => (
          <section key={name} data-site={name} class={name === target ? "target" : ""}>
            <header>
              <h3>
                <Icon name="site" /> {name}
              </h3>
              <OfferButton offer={remove} draft={draft} isCompact />
            </header>
            {cards(name)}
          </section>
        ))}
        {outside.length > 0 && (
          <section>
            {drawing.sites.length > 0 && (
              <header>
                <h3>{texts.no_site}</h3>
              </header>
            )}
            {outside}
          </section>
        )}
      </div>
      {drawing.dependencies.length > 0 && (
        <p class="buttons placement">
          {texts.depends_on}
          {drawing.dependencies.map((name) => (
            <span key={name}>{name}</span>
          ))}
        </p>
      )}
      <p class={`feedback ${draft.refusal ? "bad" : "soft"}`} role="status">
        {draft.refusal ?? (drawing.changes.join(" ") || (drawing.sites.length > 1 && texts.drag))}
      </p>
    </>
  );
}

/** An edit that is ruled out can still be pressed, and then says why. */
function OfferButton({
  offer,
  draft,
  isCompact = false,
}: {
  offer: Offer;
  draft: Draft;
  isCompact?: boolean;
}) {
  const { edit, label, why_not } = offer;
  return (
    <button
      type="button"
      class={isCompact ? "remove" : ""}
      aria-label={label}
      aria-disabled={why_not !== null}
      title={why_not ?? label}
      onClick={() => (why_not ? draft.refuse(why_not) : draft.edit(edit))}
    >
      {isCompact ? "✕" : label}
    </button>
  );
}

function siteAt({ clientX, clientY }: PointerEvent): string | undefined {
  const site = document
    .elementsFromPoint(clientX, clientY)
    .find((element) => element.hasAttribute("data-site"));
  return site?.getAttribute("data-site") ?? undefined;
}

function Card({
  machine,
  drawing,
  draft,
  hover,
}: Props & { machine: Machine; hover(site: string | undefined): void }) {
  const texts = useTexts(TEXTS);
  const [drag, setDrag] = useState<{ from: PointerEvent; to: PointerEvent }>();
  const [first, last] = rowsOf(machine, drawing);
  const rows = drawing.architecture.tiers.slice(first, last + 1);
  // A virtual machine is in the site of its host.
  const isMovable = !machine.host && drawing.sites.some(({ name }) => name !== machine.site);
  const move = (site: string | undefined) =>
    site && site !== machine.site && draft.edit({ do: "move", machine: machine.name, site });
  return (
    <div
      class={`server ${machine.witness ? "witness" : ""} ${isMovable ? "movable" : ""}`}
      style={
        drag
          ? {
              translate: `${drag.to.pageX - drag.from.pageX}px ${drag.to.pageY - drag.from.pageY}px`,
              zIndex: 2,
            }
          : {}
      }
      onPointerDown={(event) => {
        if (isMovable && !(event.target as Element).closest("button, select")) {
          event.currentTarget.setPointerCapture(event.pointerId);
          setDrag({ from: event, to: event });
        }
      }}
      onPointerMove={(event) => {
        if (drag) {
          setDrag({ ...drag, to: event });
          hover(siteAt(event));
        }
      }}
      onPointerUp={(event) => drag && move(siteAt(event))}
      onLostPointerCapture={() => {
        setDrag(undefined);
        hover(undefined);
      }}
    >
      {rows.map((tier, index) => (
        <div key={index}>
          {index === 0 && (
            <header>
              <b>{machine.name}</b>
              <OfferButton offer={machine.remove} draft={draft} isCompact />
            </header>
          )}
          {rows.length === 1 ? (
            <p class="soft">
              {[...(machine.witness ? [texts.witness] : []), ...machine.processes].join(", ")}
            </p>
          ) : (
            tier.machines.includes(machine.name) && <p class="runs">{tier.label}</p>
          )}
          {index === rows.length - 1 && isMovable && (
            <select
              aria-label={texts.site_of(machine.name)}
              value={machine.site ?? ""}
              onChange={(event) => move(event.currentTarget.value)}
            >
              {drawing.sites.map(({ name }) => (
                <option key={name} value={name}>
                  {name}
                </option>
              ))}
            </select>
          )}
        </div>
      ))}
    </div>
  );
}
