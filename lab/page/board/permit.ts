// Which faults the board accepts. A challenge forbids some, and their controls are then disabled.

import { createContext } from "preact";
import { useContext } from "preact/hooks";
import type { Act } from "../situation";

/** Whether these steps may happen together. */
export type Permit = (...steps: Act["fields"][]) => boolean;

export const ANYTHING: Permit = () => true;
/** A page without an engine cannot play further faults. */
export const NOTHING: Permit = () => false;
export const Permitted = createContext(ANYTHING);

export function usePermit(): Permit {
  return useContext(Permitted);
}
