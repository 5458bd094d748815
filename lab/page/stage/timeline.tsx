// The controls of the clock, above the time axis.

import { IS_RECORDED } from "../exercises/recorded";
import { Icon } from "../icons";
import type { Story } from "../story";
import { clock as clockTime, useTexts, useWords } from "../words";
import { Axis } from "./axis";
import { alarms, type Outage } from "./outages";
import { PACES, type Pace } from "./play";
import { Shortcuts } from "./shortcuts";
import type { Simulation } from "./simulation";
import { TEXTS } from "./words";

interface Props {
  simulation: Simulation;
  story: Story;
  outages: Outage[];
  isLocked: boolean;
}

// The buttons use aria-disabled, because a disabled button would lose the keyboard focus.
export function Timeline({ simulation, story, outages, isLocked }: Props) {
  const words = useWords();
  const { clock } = simulation;
  const isOver = clock.now >= (story.moments.at(-1)?.t ?? 0);
  const stepButton = (name: "back" | "next", direction: -1 | 1, isOff: boolean) => (
    <button
      type="button"
      aria-label={words[name]}
      title={words[name]}
      aria-disabled={isOff}
      onClick={() => clock.step(direction)}
    >
      <Icon name={name} />
    </button>
  );
  const toggle = clock.isPlaying ? "pause" : "play";
  return (
    <fieldset class="timeline" disabled={isLocked} aria-label={words.time}>
      <div class="buttons">
        {stepButton("back", -1, clock.now <= 0)}
        <button type="button" class="play" aria-disabled={isOver} onClick={simulation.togglePlay}>
          <Icon name={toggle} /> {words[toggle]}
        </button>
        {stepButton("next", 1, isOver)}
        <output aria-live="off">{clockTime(clock.now)}</output>
        <label>
          <span class="hidden">{words.pace}</span>
          <select
            value={clock.pace}
            onChange={(event) => clock.setPace(event.currentTarget.value as Pace)}
          >
            {PACES.map((pace) => (
              <option key={pace} value={pace}>
                {words.paces[pace]}
              </option>
            ))}
          </select>
        </label>

        {!IS_RECORDED && <FaultControls simulation={simulation} />}
        <Shortcuts simulation={simulation} isLocked={isLocked} />
      </div>
      <Axis
        moments={story.moments}
        outages={outages}
        alarms={alarms(story, simulation.service, clock.now)}
        clock={clock}
      />
    </fieldset>
  );
}

function FaultControls({ simulation }: { simulation: Simulation }) {
  const words = useWords();
  const texts = useTexts(TEXTS);
  const { undo, isTogether, setTogether } = simulation;
  const faults = simulation.situation?.acts.length ?? 0;
  return (
    <>
      <button type="button" aria-disabled={faults === 0} onClick={() => undo(1)}>
        <Icon name="undo" /> {words.undo}
      </button>
      <button type="button" aria-disabled={faults === 0} onClick={() => undo(faults)}>
        {words.again}
      </button>
      <label title={texts.together_help}>
        <input
          type="checkbox"
          checked={isTogether}
          onChange={(event) => setTogether(event.currentTarget.checked)}
        />{" "}
        {words.together}
      </label>
    </>
  );
}
