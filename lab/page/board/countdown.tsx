// The timer that the service waits for, on the cards of the machines that run it.

import type { Wait } from "../answers";
import { Icon } from "../icons";
import { has, type Moment } from "../story";
import { duration, useTexts, useWords } from "../words";
import { TEXTS } from "./words";

export interface Countdown {
  wait: Wait;
  /** The machines that show it; none for a timer outside the cluster, such as a client's. */
  nodes: number[];
}

/** If no machine that would run it works, it stays with the machine that it is about. */
export function countdownOf(wait: Wait, moment: Moment): Countdown {
  const works = (node: number) => has(moment, "node.up", node) && !has(moment, "node.frozen", node);
  const runners = wait.runs_on?.filter(works) ?? [];
  return { wait, nodes: runners.length > 0 || wait.node === null ? runners : [wait.node] };
}

interface Props {
  countdown: Countdown;
  node: number;
  now: number;
}

export function Timer({ countdown: { wait, nodes }, node, now }: Props) {
  const words = useWords();
  const texts = useTexts(TEXTS).countdown;
  const left = wait.until_s - now;
  const share = left / (wait.until_s - wait.from_s);
  return (
    <div class="countdown" role="timer">
      <p>
        <Icon name="wait" />
        <b>{wait.name ?? texts.unnamed}</b>
      </p>{" "}
      <p>
        <i class="rest" style={{ backgroundSize: `${100 * share}%` }} />
        <span class="left">{texts.left(duration(left, words))}</span>
      </p>
      {/* Once is enough, and the cards stay low. */}
      {node === nodes[0] && <p class={wait.name && "explains"}>{texts.waits_for(wait.says)}</p>}
    </div>
  );
}
