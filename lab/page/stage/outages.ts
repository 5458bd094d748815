// The outages of a service up to the current time.

import type { State, Topology } from "../answers";
import { type Moment, momentIndexAt, type Story } from "../story";
import { isDropping } from "./load";

/** From best to worst. */
const SEVERITY: State[] = ["up", "degraded", "read_only", "down"];

/** A period in which a service stays in one state other than up; in seconds. */
export interface Outage {
  from: number;
  until: number;
  state: State;
}

export function outages(moments: readonly Moment[], service: string, now: number): Outage[] {
  const periods: Outage[] = [];
  moments.slice(0, momentIndexAt(moments, now) + 1).forEach(({ t, services }, index) => {
    const state = services[service]?.state ?? "up";
    const until = Math.max(t, Math.min(now, moments[index + 1]?.t ?? t));
    const last = periods.at(-1);
    if (last?.state === state && last.until === t) {
      last.until = until;
    } else if (state !== "up") {
      periods.push({ from: t, until, state });
    }
  });
  return periods;
}

/** The periods so far with a split brain, or in which the service dropped requests. */
export function alarms({ moments, load }: Story, service: string, now: number): [number, number][] {
  const spans = (changes: [number, boolean][]) => {
    const periods: [number, number][] = [];
    changes.forEach(([t, holds], index) => {
      const [last, until] = [periods.at(-1), Math.min(now, changes[index + 1]?.[0] ?? now)];
      if (holds && last?.[1] === t) {
        last[1] = until;
      } else if (holds && t < now) {
        periods.push([t, until]);
      }
    });
    return periods;
  };
  return [
    ...spans(moments.map(({ t, harm }) => [t, harm.split_brain === true])),
    ...spans((load[service] ?? []).map((sample) => [sample.t_s, isDropping(sample)])),
  ];
}

export function timeIn(outages: Outage[], ...states: State[]): number {
  return outages
    .filter(({ state }) => states.includes(state))
    .reduce((sum, { from, until }) => sum + until - from, 0);
}

/** As in `quorate replay`, a read-only service is unavailable and a degraded one is available. */
export function downtime(outages: Outage[]): number {
  return timeIn(outages, "down", "read_only");
}

/** The service in the worst state now; among equals, the one with the most downtime so far. */
export function worstService(moments: readonly Moment[], now: number): string {
  const services = Object.entries(moments[momentIndexAt(moments, now)]?.services ?? {});
  const ranked = services.map(([name, { state }]) => ({
    name,
    severity: SEVERITY.indexOf(state),
    down: downtime(outages(moments, name, now)),
  }));
  return ranked.sort((a, b) => b.severity - a.severity || b.down - a.down)[0]?.name ?? "";
}

export function serviceLabel(topology: Topology, service: string): string {
  return topology.services.find(({ name }) => name === service)?.label ?? service;
}
