// How others get to the same situation: by a link, or by two files for the command line.

import { useState } from "preact/hooks";
import type { Bench } from "../answers";
import { Dialog } from "../dialog";
import { save } from "../save";
import { link, type Place, script } from "../situation";
import { useWords } from "../words";

export function Share({ bench, place, close }: { bench: Bench; place: Place; close(): void }) {
  const words = useWords();
  const [copied, setCopied] = useState<string>();
  const copy = async () => {
    const address = new URL(`#${await link(place)}`, location.href).href;
    history.replaceState(null, "", address);
    try {
      await navigator.clipboard.writeText(address);
    } catch {
      // Pages from a disk may not write there: the address can be copied from the field.
    }
    setCopied(address);
  };
  return (
    <Dialog title={words.share} close={close}>
      <p>
        <button type="button" onClick={copy}>
          {words.copy_link}
        </button>{" "}
        {copied && <span role="status">{words.copied}</span>}
      </p>
      {copied && location.hostname === "127.0.0.1" && <p>{words.only_here}</p>}
      {copied && <input class="address" readOnly aria-label={words.copy_link} value={copied} />}
      <p class="buttons">
        <button type="button" onClick={() => save("scenario.toml", bench.text)}>
          {words.save_scenario}
        </button>
        <button type="button" onClick={() => save("faults.toml", script(place))}>
          {words.save_faults}
        </button>
      </p>
      <p class="soft">{words.replay}</p>
      <pre>quorate replay scenario.toml faults.toml</pre>
    </Dialog>
  );
}
