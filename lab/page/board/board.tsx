// The board: vote meters, the drawing of the cluster, and its legend.

import { useCallback, useMemo, useRef } from "preact/hooks";
import type { Wait, WriteLog } from "../answers";
import type { Act } from "../situation";
import type { Moment } from "../story";
import { useTexts, useWords } from "../words";
import { countdownOf } from "./countdown";
import { Drawing, type View } from "./drawing";
import { ActiveFaults } from "./inject";
import { hasLinks } from "./layout";
import { useLedgers } from "./ledger";
import { Meters } from "./meters";
import { type Part, parts, sideOf } from "./parts";
import { ANYTHING, usePermit } from "./permit";
import { LostWrites } from "./strip";
import { StripKey, useStripChoice } from "./strip-key";
import { requestsOf, useMotion } from "./traffic";
import { TEXTS } from "./words";

/** Injects faults or repairs, all at the same instant. */
export type Do = (...fields: Act["fields"][]) => void;

interface Props extends View {
  moments: readonly Moment[];
  /** The service whose requests are drawn. */
  service: string;
  /** Some of them fail although it is up. */
  isDropping: boolean;
  /** The running timer that the service depends on. */
  awaited: Wait | undefined;
  writes: readonly WriteLog[];
}

export function Board({ moments, service, isDropping, awaited, writes, ...view }: Props) {
  const { topology, moment, now } = view;
  const words = useWords();
  const texts = useTexts(TEXTS);
  const [moves, setMoves] = useMotion();
  // The running clock renders the board in every frame; a stable `act` lets most of it be reused.
  const latest = useRef(view.act);
  const permit = usePermit();
  latest.current = (...steps) => !view.isLocked && permit(...steps) && view.act(...steps);
  const act = useCallback<Do>((...steps) => latest.current(...steps), []);
  const network = useMemo(() => parts(topology, moment), [topology, moment]);
  const requests = useMemo(
    () => requestsOf(moments, moment, service, isDropping),
    [moments, moment, service, isDropping],
  );
  const meters = useMemo(
    () => <Meters topology={topology} moment={moment} network={network} />,
    [topology, moment, network],
  );
  const ledgers = useLedgers(writes, now);
  const choice = useStripChoice(ledgers);
  const isWaiting = awaited && moment.services[service]?.state !== "up";
  const countdown = isWaiting ? countdownOf(awaited, moment) : undefined;
  const describe = ({ nodes, users }: Part) => {
    const names = nodes.map((node) => topology.nodes[node] ?? "");
    return words.part(
      sideOf(network, nodes[0] ?? -1) ?? "",
      users ? [words.users, ...names] : names,
    );
  };
  const unused = {
    heartbeat: topology.protocols.length === 0,
    vote: topology.quorums.length === 0,
  };
  const kinds = Object.entries(texts.messages).filter(
    ([kind]) => !unused[kind as keyof typeof unused],
  );
  const partition = network.length > 1 && words.split(network.map(describe));

  return (
    <section class="board" aria-label={words.board}>
      {meters}
      <Drawing
        {...view}
        act={act}
        network={network}
        requests={requests}
        moves={moves}
        ledgers={choice ? [choice.shown] : ledgers}
        countdown={countdown}
      />
      <LostWrites topology={topology} ledgers={ledgers} />
      <div class="caption">
        {writes.length > 0 && <StripKey choice={choice} />}
        {hasLinks(topology) && (
          <ul class="key" aria-label={texts.legend}>
            {kinds.map(([kind, text]) => (
              <li key={kind}>
                <i class={`packet ${kind}`} /> {text}
              </li>
            ))}
            <li>
              <label>
                <input type="checkbox" checked={moves} onChange={() => setMoves(!moves)} />{" "}
                {texts.animate}
              </label>
            </li>
          </ul>
        )}
        <ActiveFaults topology={topology} moment={moment} act={act} />
        {partition ? (
          <p class="split">
            <span>{partition}</span>
            <button
              type="button"
              disabled={!permit({ do: "heal" })}
              onClick={() => act({ do: "heal" })}
            >
              {words.heal}
            </button>
          </p>
        ) : (
          !view.isLocked &&
          permit === ANYTHING &&
          topology.nodes.length > 1 &&
          moment.gray.length === 0 && (
            <p class="soft">{hasLinks(topology) ? words.draw : texts.no_links}</p>
          )
        )}
      </div>
    </section>
  );
}
