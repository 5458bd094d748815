// The demand of a service: how much is served, how much is dropped, and the queue.

import type { Sample } from "../answers";
import { useTexts, useWords } from "../words";
import { TEXTS } from "./words";

/** A smaller share of dropped requests is not shown as a fault. */
const NOTICEABLE = 0.005;
const CHART = { width: 200, height: 30 };

function dropped({ requests_per_s, goodput_per_s }: Sample): number {
  return requests_per_s > 0 ? Math.max(0, 1 - goodput_per_s / requests_per_s) : 0;
}

export function isOverloaded(sample: Sample | undefined): boolean {
  return sample !== undefined && sample.utilisation > 1;
}

export function isDropping(sample: Sample | undefined): boolean {
  return sample !== undefined && (isOverloaded(sample) || dropped(sample) > NOTICEABLE);
}

/** Between two samples, only the queue changes gradually. */
export function sampleAt(samples: readonly Sample[], now: number): Sample | undefined {
  const index = Math.max(
    0,
    samples.findLastIndex(({ t_s }) => t_s <= now),
  );
  const [last, next] = [samples[index], samples[index + 1]];
  if (!last || !next || next.t_s <= last.t_s) {
    return last;
  }
  const share = Math.max(0, now - last.t_s) / (next.t_s - last.t_s);
  return { ...last, t_s: now, queue: last.queue + share * (next.queue - last.queue) };
}

/** The requests that fail between the first sample and the last. */
function failedInAll(samples: readonly Sample[]): number {
  return samples.reduce((sum, sample, index) => {
    const seconds = (samples[index + 1] ?? sample).t_s - sample.t_s;
    return sum + seconds * dropped(sample) * sample.requests_per_s;
  }, 0);
}

interface Props {
  samples: readonly Sample[];
  sample: Sample;
  /** The end of the time axis. */
  end: number;
}

export function Load({ samples, sample, end }: Props) {
  const texts = useTexts(TEXTS).load;
  const code = useWords().code;
  const count = (number: number) => Math.round(number).toLocaleString(code);
  const lost = dropped(sample);
  // The scale follows the past only, because students predict the future.
  const past = [...samples.filter(({ t_s }) => t_s < sample.t_s), sample];
  const longest = Math.max(sample.requests_per_s, 1, ...past.map(({ queue }) => queue));
  const x = ({ t_s }: Sample) => (CHART.width * Math.min(1, t_s / end)).toFixed(1);
  const points = past.map(
    (point) => `${x(point)},${(CHART.height * (1 - point.queue / longest)).toFixed(1)}`,
  );
  return (
    <section class="load" aria-label={texts.title} data-dropping={isDropping(sample)}>
      <div>
        <p>
          {texts.demand(count(sample.requests_per_s))}{" "}
          <b class={lost > NOTICEABLE ? "bad" : "soft"}>
            {texts.dropped(count(lost * sample.requests_per_s))}
          </b>{" "}
          {texts.failedInAll(count(failedInAll(past)))}
        </p>
        <div class="served" aria-hidden="true">
          <i style={{ width: `${100 * lost}%` }} />
        </div>
      </div>
      <div>
        <p>
          {texts.queue} <b class={isOverloaded(sample) ? "bad" : ""}>{count(sample.queue)}</b>
        </p>
        <svg
          viewBox={`0 0 ${CHART.width} ${CHART.height}`}
          preserveAspectRatio="none"
          aria-hidden="true"
        >
          <polygon points={`0,${CHART.height} ${points.join(" ")} ${x(sample)},${CHART.height}`} />
        </svg>
      </div>
    </section>
  );
}
