// A simulation on the screen: service state, board and time axis, with a side panel.

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import type { Wait } from "../answers";
import { Board } from "../board/board";
import { Details } from "../board/machine";
import { ANYTHING, type Permit, Permitted } from "../board/permit";
import { Diagnostics } from "../diagnostics";
import { useFocusReturn } from "../focus";
import { Problem } from "../problem";
import { useWords } from "../words";
import { Histories } from "./histories";
import { isDropping, Load, sampleAt } from "./load";
import { Log } from "./log";
import { outages } from "./outages";
import type { Simulation } from "./simulation";
import { Timeline } from "./timeline";
import { Verdict } from "./verdict";

interface Props {
  simulation: Simulation;
  /** The board takes no input, as while a question is open. */
  isLocked?: boolean;
  /** The side panel leads, so narrow screens show it first. */
  isGuided?: boolean;
  /** The side panel explains the limits of the model, so warnings are folded away. */
  isNarrated?: boolean;
  /** The faults that the board accepts; by default all. */
  permit?: Permit | undefined;
  /** Drawn below the board, or instead of it. */
  figure?: { content: ComponentChildren; replacesBoard: boolean } | undefined;
  /** The top of the side panel. */
  children?: ComponentChildren;
}

export function Stage({
  simulation,
  isLocked = false,
  isGuided = false,
  isNarrated = false,
  permit = ANYTHING,
  figure,
  children,
}: Props) {
  const words = useWords();
  const { situation, topology, story, moment, problem, clock, isBusy, node, service, act } =
    simulation;
  const runs = (wait: Wait) => wait.from_s <= clock.now && wait.until_s > clock.now;
  const waits = story?.waits.filter(runs) ?? [];
  const moments = story?.moments ?? [];
  const past = outages(moments, service, clock.now);
  // A service that stays as it is does not wait for the timers of other systems.
  const willChange = moments.some(
    ({ t, changed, faults, services }) =>
      t > clock.now &&
      faults.length === 0 &&
      changed.includes(service) &&
      services[service]?.state !== moment?.services[service]?.state,
  );
  const awaited =
    waits.find(({ part }) => part === moment?.services[service]?.why?.part) ??
    (willChange ? waits[0] : undefined);
  const isReady =
    topology && story && moment && situation && topology.nodes.length === moment.reach.length;
  const samples = Object.fromEntries(
    Object.entries(story?.load ?? {}).map(([name, all]) => [name, sampleAt(all, clock.now)]),
  );
  const sample = samples[service];
  return (
    <Permitted.Provider value={permit}>
      <main data-ready={isReady ? "yes" : "no"} class={isGuided ? "stage asked" : "stage"}>
        {problem && <Problem problem={problem} />}
        {!problem && !isReady && !figure?.replacesBoard && <p class="bench">{words.loading}</p>}
        {figure?.replacesBoard && <div class="bench">{figure.content}</div>}
        {isReady && !figure?.replacesBoard && (
          <div class="bench" aria-busy={isBusy}>
            <Verdict
              topology={topology}
              moment={moment}
              wait={awaited}
              outages={past}
              now={clock.now}
              isAtRest={clock.now >= (story.moments.at(-1)?.t ?? 0)}
              goesOn={story.goesOn}
              service={service}
              samples={samples}
              choose={simulation.selectService}
            />
            {sample && (
              <Load
                samples={story.load[service] ?? []}
                sample={sample}
                end={moments.at(-1)?.t || 1}
              />
            )}
            {story.writes.length === 0 && (
              <Histories topology={topology} moments={moments} moment={moment} now={clock.now} />
            )}
            <Board
              topology={topology}
              moment={moment}
              moments={moments}
              service={service}
              isDropping={isDropping(sample)}
              waits={waits}
              awaited={awaited}
              writes={story.writes}
              now={clock.now}
              chosen={node}
              choose={simulation.selectNode}
              act={act}
              isLocked={isLocked}
            />
            <Timeline simulation={simulation} story={story} outages={past} isLocked={isLocked} />
            {figure?.content}
          </div>
        )}

        <aside>
          {children}
          {isReady && node !== undefined && !isLocked && (
            <NodePanel
              name={topology.nodes[node] ?? ""}
              close={() => simulation.selectNode(undefined)}
            >
              <Details topology={topology} node={node} moment={moment} act={act} />
            </NodePanel>
          )}
          {topology && (
            <Diagnostics
              all={[...(story?.diagnostics ?? []), ...topology.diagnostics]}
              isFolded={isNarrated}
            />
          )}
          {isReady && !figure?.replacesBoard && (
            <Log topology={topology} story={story} now={clock.now} />
          )}
        </aside>
      </main>
    </Permitted.Provider>
  );
}

function NodePanel({
  name,
  close,
  children,
}: {
  name: string;
  close(): void;
  children: ComponentChildren;
}) {
  const words = useWords();
  const panel = useRef<HTMLElement>(null);
  useFocusReturn();
  useLayoutEffect(() => panel.current?.focus(), [name]);
  return (
    <section class="chosen" ref={panel} tabIndex={-1} aria-label={name}>
      <header>
        <h2>{name}</h2>
        <button type="button" onClick={close}>
          {words.close}
        </button>
      </header>
      {children}
    </section>
  );
}
