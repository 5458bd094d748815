// What there is to open, the small ones first.

import type { Menu, Subject } from "../answers";
import { Dialog } from "../dialog";
import { useWords } from "../words";

/** In the order in which somebody learns. */
const FIRST = ["etcd", "pacemaker-drbd", "galera", "pair", "redis-sentinel", "server"];
/** The folders with a heading of their own. */
const FOLDERS = ["incidents", "textbook"] as const;

interface Props {
  menu: Menu;
  open(subject: Subject): void;
  close(): void;
}

export function Chooser({ menu, open, close }: Props) {
  const words = useWords();
  const small = FIRST.flatMap((name) => menu.templates.filter((one) => one.template === name));
  const designs = menu.designs.filter(
    ({ design }) => !FOLDERS.some((folder) => design.startsWith(`${folder}/`)),
  );
  const entry = (title: string, about: string, subject: Subject) => (
    <li key={title}>
      <button type="button" onClick={() => open(subject)}>
        <b>{title}</b> <span>{about}</span>
      </button>
    </li>
  );
  return (
    <Dialog title={words.choose} close={close}>
      <h3>{words.small}</h3>
      <ul class="menu">
        {small.map(({ template, about }) =>
          entry(words.titles[template] ?? template, about, { template }),
        )}
      </ul>
      <h3>{words.file}</h3>
      <p>
        <input
          type="file"
          accept=".toml,text/plain"
          aria-label={words.file}
          onChange={async (event) => {
            const file = event.currentTarget.files?.[0];
            if (file) {
              open(await written(file));
            }
          }}
        />{" "}
        <span class="soft">{words.file_hint}</span>
      </p>
      <h3>{words.designs}</h3>
      <ul class="menu">{designs.map(({ design, about }) => entry(design, about, { design }))}</ul>
      {FOLDERS.map((folder) => (
        <div key={folder}>
          <h3>{words[folder]}</h3>
          <ul class="menu">
            {menu.designs
              .filter(({ design }) => design.startsWith(`${folder}/`))
              .map(({ design, about }) =>
                entry(design.slice(folder.length + 1), about, { design }),
              )}
          </ul>
        </div>
      ))}
    </Dialog>
  );
}

/** A file that somebody has written. */
export async function written(file: File): Promise<Subject> {
  return { text: await file.text(), name: file.name.replace(/\.toml$/, "") };
}
