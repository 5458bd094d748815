// The clusters that can be opened, grouped and searchable.

import { useState } from "preact/hooks";
import type { Menu, Subject } from "../answers";
import { Dialog } from "../dialog";
import { useTexts, useWords } from "../words";
import { TEXTS } from "./words";

interface Props {
  menu: Menu;
  open(subject: Subject): void;
  close(): void;
}

export function Chooser({ menu, open, close }: Props) {
  const words = useWords();
  const texts = useTexts(TEXTS);
  const [query, setQuery] = useState("");
  const entries = [
    ...menu.templates.map(({ template, about }) => ({
      group: texts.templates,
      title: words.titles[template] ?? template,
      about,
      subject: { template },
    })),
    ...menu.designs.map(({ design, about }) => {
      const [folder = ""] = design.split("/");
      return { group: texts.groups[folder] ?? folder, title: design, about, subject: { design } };
    }),
  ];
  const terms = query.toLowerCase().split(/\s+/).filter(Boolean);
  const matches = entries.filter(({ group, title, about, subject }) => {
    const text = [group, title, about, ...Object.values(subject)].join(" ").toLowerCase();
    return terms.every((term) => text.includes(term));
  });
  return (
    <Dialog title={words.choose} close={close}>
      <input
        type="search"
        class="search"
        autofocus
        aria-label={texts.search}
        placeholder={texts.search}
        value={query}
        onInput={(event) => setQuery(event.currentTarget.value)}
      />
      <p>
        {words.file}{" "}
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
      {matches.length === 0 && <p role="status">{texts.no_match}</p>}
      {[...new Set(matches.map(({ group }) => group))].map((name, index) => {
        const members = matches.filter(({ group }) => group === name);
        return (
          <details key={name} class="menu-group" open={index === 0 || terms.length > 0}>
            <summary>
              {name} <span class="soft">({members.length})</span>
            </summary>
            <ul class="menu">
              {members.map(({ title, about, subject }) => (
                <li key={title}>
                  <button type="button" onClick={() => open(subject)}>
                    <b>{title}</b> <span>{about}</span>
                  </button>
                </li>
              ))}
            </ul>
          </details>
        );
      })}
    </Dialog>
  );
}

/** Reads a user's file. */
export async function written(file: File): Promise<Subject> {
  return { text: await file.text(), name: file.name.replace(/\.toml$/, "") };
}
