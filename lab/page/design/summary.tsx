// The summary of a result, in the words and numbers of the command line.

import { Fragment } from "preact";
import type { Summary } from "./types";

export function Verdict({
  summary: { tone, verdict },
}: {
  summary: Pick<Summary, "tone" | "verdict">;
}) {
  return (
    <p class="sentence" data-tone={tone}>
      <b>{verdict[0]}</b> {verdict.slice(1).join(" ")}
    </p>
  );
}

export function Table({ summary: { table } }: { summary: Pick<Summary, "table"> }) {
  if (!table) {
    return null;
  }
  const classes = (column: number) =>
    `${table.numeric.includes(column) ? "number" : ""} ${column === table.chosen ? "is-chosen" : ""}`;
  return (
    <div class="summary-table">
      <table>
        <thead>
          <tr>
            {table.header.map((text, column) =>
              text ? (
                <th key={column} scope="col" class={classes(column)}>
                  {text}
                </th>
              ) : (
                <td key={column} />
              ),
            )}
          </tr>
        </thead>
        <tbody>
          {table.rows.map(([label, ...cells], row) => (
            <tr key={row}>
              <th scope="row">{label}</th>
              {cells.map((text, column) => (
                <td key={column} class={classes(column + 1)}>
                  {text}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {table.legend.map((text) => (
        <p key={text} class="soft">
          {text}
        </p>
      ))}
    </div>
  );
}

export function Remarks({ summary: { findings, cautions } }: { summary: Summary }) {
  return (
    <div class="diagnostics">
      {findings.map((text) => (
        <p key={text}>{text}</p>
      ))}
      {cautions.map((text) => (
        <p key={text} class="warning">
          {text}
        </p>
      ))}
    </div>
  );
}

/** The labelled lines that a terminal shows below the table. */
export function Facts({ summary: { facts } }: { summary: Summary }) {
  return (
    <dl class="facts">
      {facts.map(({ label, text }, index) => (
        <Fragment key={text}>
          {label !== facts[index - 1]?.label && <dt>{label}</dt>}
          <dd>{text}</dd>
        </Fragment>
      ))}
    </dl>
  );
}
