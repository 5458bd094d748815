// The tiers in request order, and the controls that add, swap and remove their parts.

import { Icon } from "../icons";
import { useTexts, useWords } from "../words";
import type { Draft } from "./draft";
import type { Architecture, Offer } from "./types";
import { TEXTS } from "./words";

/** What the board offers for a design that is not made of parts. */
const NEW_STACK = { template: "haproxy+app+patroni" };

interface Props {
  architecture: Architecture;
  draft: Draft;
}

/** An option that is ruled out can still be chosen, and then says why. */
function Menu({
  label,
  offers,
  chosen,
  draft,
}: {
  label: string;
  offers: Offer[];
  chosen: number;
  draft: Draft;
}) {
  const choose = (select: HTMLSelectElement) => {
    const offer = offers[Number(select.value)];
    // The drawing decides what is selected.
    select.value = String(chosen);
    return offer && (offer.why_not ? draft.refuse(offer.why_not) : draft.edit(offer.edit));
  };
  return (
    <select aria-label={label} value={chosen} onChange={(event) => choose(event.currentTarget)}>
      {chosen < 0 && <option value={chosen}>{label}</option>}
      {offers.map((offer, index) => (
        <option key={offer.label} value={index}>
          {offer.label}
        </option>
      ))}
    </select>
  );
}

export function StackControls({ architecture: { stack }, draft }: Props) {
  const texts = useTexts(TEXTS);
  if (!stack) {
    return (
      <button type="button" onClick={() => draft.open(NEW_STACK)}>
        {texts.new_stack}
      </button>
    );
  }
  const absent = stack.choices.filter(({ options }) => options[0]?.is_chosen);
  const additions = absent.flatMap(({ tier, options }) =>
    options.slice(1).map((offer) => ({ ...offer, label: `${texts.tiers[tier]}: ${offer.label}` })),
  );
  const layouts = (["shared", "tiered"] as const).map(
    (layout): Offer => ({
      edit: { do: "set-layout", layout },
      label: texts.layouts[layout],
      why_not: null,
    }),
  );
  return (
    <>
      {additions.length > 0 && (
        <Menu label={texts.add_tier} offers={additions} chosen={-1} draft={draft} />
      )}
      <Menu label={texts.layout} offers={layouts} chosen={stack.is_shared ? 0 : 1} draft={draft} />
    </>
  );
}

/** The first column of the canvas. Its first row is that of the sites' names. */
export function Tiers({ architecture: { tiers, has_path, limit, stack }, draft }: Props) {
  const words = useWords();
  const texts = useTexts(TEXTS);
  return (
    <ol class="tiers">
      <li class="origin">
        {has_path && (
          <>
            <Icon name="users" /> {words.users}
          </>
        )}
      </li>
      {tiers.map(({ label, tier, utilisation, is_step }, index) => {
        const options = stack?.choices.find((choice) => choice.tier === tier)?.options;
        const offers = options?.map((offer) => ({
          ...offer,
          label: offer.label || texts.remove_tier,
        }));
        return (
          <li key={index} class="tier" data-step={is_step}>
            <b>{tier ? texts.tiers[tier] : label}</b>
            {tier && offers && (
              <Menu
                label={texts.tiers[tier]}
                offers={offers}
                chosen={offers.findIndex((offer) => offer.is_chosen)}
                draft={draft}
              />
            )}
            {utilisation !== null && (
              <p
                class="utilisation"
                title={texts.utilisation_help}
                data-high={utilisation > limit}
                data-over={utilisation > 1}
                style={{ "--share": Math.min(1, utilisation) }}
              >
                {texts.utilisation(`${Math.round(100 * utilisation)}%`)}
              </p>
            )}
          </li>
        );
      })}
    </ol>
  );
}
