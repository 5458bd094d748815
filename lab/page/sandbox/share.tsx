// Shares the cluster and its faults, as a link or as two files for the command line.

import { useState } from "preact/hooks";
import type { Topology } from "../answers";
import { Dialog } from "../dialog";
import type { Asked } from "../exercises/answers";
import { withText } from "../exercises/own";
import { TEXTS } from "../exercises/words";
import { save } from "../save";
import { link, type Place, script, type Target, type Task } from "../situation";
import { useTexts, useWords } from "../words";

function CopyLink({ target, label }: { target: Target; label: string }) {
  const words = useWords();
  const [copied, setCopied] = useState<string>();
  const isLocal = ["", "127.0.0.1", "localhost"].includes(location.hostname);
  const copy = async () => {
    const address = new URL(`#${await link(target)}`, location.href).href;
    history.replaceState(null, "", address);
    try {
      await navigator.clipboard.writeText(address);
    } catch {
      // A local file may have no clipboard access; the link can still be copied from the field.
    }
    setCopied(address);
  };
  return (
    <>
      <p>
        <button type="button" onClick={copy}>
          {label}
        </button>{" "}
        {copied && <span role="status">{words.copied}</span>}
      </p>
      {copied && isLocal && <p>{words.only_here}</p>}
      {copied && <input class="address" readOnly aria-label={label} value={copied} />}
    </>
  );
}

export function ShareQuestion({ task, asked, close }: { task: Task; asked: Asked; close(): void }) {
  const texts = useTexts(TEXTS);
  const [isOwn, setOwn] = useState(false);
  const { variation: _, ...exercise } = withText(task);
  const shared = isOwn ? exercise : { ...exercise, variation: asked.variation };
  return (
    <Dialog title={useWords().share} close={close}>
      <p>{texts.unanswered}</p>
      {asked.variations > 1 && (
        <label>
          <input type="checkbox" checked={isOwn} onChange={() => setOwn(!isOwn)} />{" "}
          {texts.own_variation}
        </label>
      )}
      <CopyLink key={isOwn} target={{ task: shared }} label={texts.copy_link} />
    </Dialog>
  );
}

interface Props {
  topology: Topology;
  place: Place;
  /** An override that the board has applied. */
  set: string | undefined;
  close(): void;
}

export function Share({ topology, place, set, close }: Props) {
  const words = useWords();
  return (
    <Dialog title={words.share} close={close}>
      <CopyLink target={{ place }} label={words.copy_link} />
      <p class="buttons">
        <button type="button" onClick={() => save("scenario.toml", topology.text)}>
          {words.save_scenario}
        </button>
        <button type="button" onClick={() => save("faults.toml", script(place))}>
          {words.save_faults}
        </button>
      </p>
      <p class="soft">{words.replay}</p>
      <pre>quorate replay scenario.toml faults.toml{set && ` --set "${set}"`}</pre>
    </Dialog>
  );
}
