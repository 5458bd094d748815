// A simulation on the screen: service state, board and time axis, with a side panel.

import type { ComponentChildren } from "preact";
import type { Wait } from "../answers";
import { Board } from "../board/board";
import { Details } from "../board/machine";
import { Diagnostics } from "../diagnostics";
import { Problem } from "../problem";
import { useWords } from "../words";
import type { Simulation } from "./simulation";
import { Log, Timeline } from "./timeline";
import { Verdict, worst } from "./verdict";

interface Props {
  simulation: Simulation;
  /** The board takes no input, as while a question is open. */
  isLocked?: boolean;
  /** The side panel leads, so narrow screens show it first. */
  isGuided?: boolean;
  /** The top of the side panel. */
  children?: ComponentChildren;
}

export function Stage({ simulation, isLocked = false, isGuided = false, children }: Props) {
  const words = useWords();
  const { situation, bench, story, moment, problem, clock, isBusy, node, act, undo } = simulation;
  const runs = (wait: Wait) => wait.from_s <= clock.now && wait.until_s > clock.now;
  const waits = story?.waits.filter(runs) ?? [];
  const isReady =
    bench && story && moment && situation && bench.nodes.length === moment.reach.length;
  return (
    <main data-ready={isReady ? "yes" : "no"} class={isGuided ? "asked" : ""}>
      {problem && <Problem problem={problem} />}
      {!problem && !isReady && <p class="bench">{words.loading}</p>}
      {isReady && (
        <div class={`bench ${isBusy ? "busy" : ""}`} inert={isLocked} aria-busy={isBusy}>
          <Verdict
            bench={bench}
            moment={moment}
            waits={waits}
            now={clock.now}
            isAtRest={clock.now >= (story.moments.at(-1)?.t ?? 0)}
            goesOn={story.goesOn}
            service={simulation.service ?? worst(moment) ?? ""}
            choose={simulation.selectService}
          />
          <Board
            bench={bench}
            moment={moment}
            waits={waits}
            now={clock.now}
            chosen={node}
            choose={simulation.selectNode}
            act={act}
          />
          <Timeline
            story={story}
            clock={clock}
            service={simulation.service}
            canUndo={situation.acts.length > 0}
            undo={() => undo(1)}
            again={() => undo(situation.acts.length)}
            isTogether={simulation.isTogether}
            setTogether={simulation.setTogether}
          />
        </div>
      )}

      <aside>
        {children}
        {isReady && node !== undefined && !isLocked && (
          <section class="chosen">
            <h2>{bench.nodes[node]}</h2>
            <Details bench={bench} node={node} moment={moment} act={act} />
          </section>
        )}
        {bench && <Diagnostics all={[...(story?.diagnostics ?? []), ...bench.diagnostics]} />}
        {isReady && <Log bench={bench} story={story} now={clock.now} />}
      </aside>
    </main>
  );
}
