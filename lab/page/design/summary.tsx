// The summary of a result, in the words and numbers of the command line.

import type { Summary } from "./types";

export function Verdict({ summary: { tone, verdict } }: { summary: Summary }) {
  return (
    <p class="sentence" data-tone={tone}>
      <b>{verdict[0]}</b> {verdict.slice(1).join(" ")}
    </p>
  );
}

export function Table({ summary: { table } }: { summary: Summary }) {
  if (!table) {
    return null;
  }
  const align = (column: number) => (table.numeric.includes(column) ? "number" : undefined);
  return (
    <div class="summary-table">
      <table>
        <thead>
          <tr>
            {table.header.map((text, column) =>
              text ? (
                <th key={column} scope="col" class={align(column)}>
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
                <td key={column} class={align(column + 1)}>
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
