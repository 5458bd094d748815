// The board: vote meters, the drawing of the cluster, and its legend.

import { useCallback, useMemo, useRef } from "preact/hooks";
import type { Act } from "../situation";
import type { Moment } from "../story";
import { useTexts, useWords } from "../words";
import { Drawing, type View } from "./drawing";
import { ActiveFaults } from "./inject";
import { hasLinks } from "./layout";
import { Meters } from "./meters";
import { type Part, parts, sideOf } from "./parts";
import { requestsOf, useMotion } from "./traffic";
import { TEXTS } from "./words";

/** Does something to the cluster; several things happen at the same moment. */
export type Do = (...fields: Act["fields"][]) => void;

interface Props extends View {
  moments: readonly Moment[];
  /** The service whose requests are drawn. */
  service: string;
}

export function Board({ moments, service, ...view }: Props) {
  const { bench, moment } = view;
  const words = useWords();
  const texts = useTexts(TEXTS);
  const [moves, setMoves] = useMotion();
  // The running clock renders the board in every frame; a stable `act` lets most of it be reused.
  const latest = useRef(view.act);
  latest.current = view.isLocked ? () => {} : view.act;
  const act = useCallback<Do>((...steps) => latest.current(...steps), []);
  const network = useMemo(() => parts(bench, moment), [bench, moment]);
  const requests = useMemo(() => requestsOf(moments, moment, service), [moments, moment, service]);
  const meters = useMemo(
    () => <Meters bench={bench} moment={moment} network={network} />,
    [bench, moment, network],
  );
  const describe = ({ nodes, users }: Part) => {
    const names = nodes.map((node) => bench.nodes[node] ?? "");
    return words.part(
      sideOf(network, nodes[0] ?? -1) ?? "",
      users ? [words.users, ...names] : names,
    );
  };
  const unused = { heartbeat: bench.protocols.length === 0, vote: bench.quorums.length === 0 };
  const kinds = Object.entries(texts.messages).filter(
    ([kind]) => !unused[kind as keyof typeof unused],
  );
  const partition = network.length > 1 && words.split(network.map(describe));

  return (
    <section class="board" aria-label={words.board}>
      {meters}
      <Drawing {...view} act={act} network={network} requests={requests} moves={moves} />
      <div class="caption">
        {hasLinks(bench) && (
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
        <ActiveFaults bench={bench} moment={moment} act={act} />
        {partition ? (
          <p class="split">
            <span>{partition}</span>
            <button type="button" onClick={() => act({ do: "heal" })}>
              {words.heal}
            </button>
          </p>
        ) : (
          !view.isLocked &&
          bench.nodes.length > 1 &&
          moment.gray.length === 0 && (
            <p class="soft">{hasLinks(bench) ? words.draw : texts.no_links}</p>
          )
        )}
      </div>
    </section>
  );
}
