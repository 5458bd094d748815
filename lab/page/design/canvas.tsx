// The drawing: sites with their machines, which can be added, removed and dragged.

import { useState } from "preact/hooks";
import { Icon } from "../icons";
import { useTexts } from "../words";
import type { Draft } from "./draft";
import type { Drawing, Machine, Offer } from "./types";
import { TEXTS } from "./words";

interface Props {
  drawing: Drawing;
  draft: Draft;
}

export function Canvas({ drawing, draft }: Props) {
  const texts = useTexts(TEXTS);
  const [target, setTarget] = useState<string>();
  const cards = (site: string | null) =>
    drawing.machines
      .filter((machine) => machine.site === site)
      .map((machine) => (
        <Card
          key={machine.name}
          machine={machine}
          drawing={drawing}
          draft={draft}
          hover={setTarget}
        />
      ));
  const outside = cards(null);
  return (
    <>
      <p class="buttons">
        {drawing.offers.map((offer) => (
          <OfferButton key={offer.label} offer={offer} draft={draft} />
        ))}
      </p>
      <div class="canvas">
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
  const isMovable = drawing.sites.some(({ name }) => name !== machine.site);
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
      <header>
        <b>{machine.name}</b>
        <OfferButton offer={machine.remove} draft={draft} isCompact />
      </header>
      <p class="soft">
        {[...(machine.witness ? [texts.witness] : []), ...machine.processes].join(", ")}
      </p>
      {isMovable && (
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
  );
}
