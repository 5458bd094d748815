// The drawing board: edit a design, see its availability and cost, and compare it with others.

import { useState } from "preact/hooks";
import { Icon } from "../icons";
import { Profile } from "../profile";
import { Chooser } from "../sandbox/chooser";
import { kept, save } from "../save";
import { Header, useShell } from "../shell";
import { useTexts, useWords } from "../words";
import { Canvas } from "./canvas";
import { Comparison, type Pin } from "./comparison";
import { storedSources, useDraft } from "./draft";
import { Editor, fileName } from "./editor";
import { useEstimates } from "./estimates";
import { Fields } from "./fields";
import { Result } from "./result";
import { Sizes } from "./sizes";
import { Sliders } from "./sliders";
import { TEXTS } from "./words";

const PINS = "quorate-pins";
const SIZES = "quorate-sizes";

function unusedTitle(name: string, pins: Pin[]): string {
  let number = 1;
  while (pins.some(({ title }) => title === `${name} #${number}`)) {
    number++;
  }
  return `${name} #${number}`;
}

export function Design() {
  const words = useWords();
  const texts = useTexts(TEXTS);
  const { route, navigate, menu } = useShell();
  const draft = useDraft(route.place === "broken" ? undefined : route.place?.subject);
  const [isChoosing, setChoosing] = useState(false);
  const [comparesSizes, showSizes] = useState(() => kept.get(SIZES) !== "closed");
  const setComparesSizes = (isOpen: boolean) => {
    kept.set(SIZES, isOpen ? "open" : "closed");
    showSizes(isOpen);
  };
  const [chosenGroup, chooseGroup] = useState<string>();
  const [pins, showPins] = useState(() => storedSources<Pin>(PINS));
  const setPins = (pins: Pin[]) => {
    kept.set(PINS, JSON.stringify(pins));
    showPins(pins);
  };
  const { source, valid } = draft;
  const current =
    valid && valid.source === source
      ? { ...source, drawing: valid.drawing, title: texts.current }
      : undefined;
  const outcomes = useEstimates(current ? [current, ...pins] : pins);
  const outcome = (current && outcomes.shift()) ?? {};
  const unpinned = pins.some(({ text }) => text === current?.text) ? undefined : current;
  const columns = pins.map((pin, index) => ({
    pin,
    outcome: outcomes[index] ?? {},
    isPinned: true,
  }));
  const pin = () =>
    unpinned &&
    setPins([...pins, { ...unpinned, title: unusedTitle(unpinned.drawing.title, pins) }]);
  const groups = [
    ...new Set(
      valid?.drawing.machines.flatMap(({ group, witness }) => (group && !witness ? [group] : [])),
    ),
  ];
  const group = groups.find((name) => name === chosenGroup) ?? groups[0];
  const sliders = valid?.drawing.sliders ?? [];
  const besideSizes = sliders.filter(({ id }) => comparesSizes && id.startsWith(`node.${group}.`));
  const tools = source && (
    <>
      <button type="button" aria-disabled={!draft.canUndo} onClick={draft.undo}>
        <Icon name="undo" /> {words.undo}
      </button>
      <button
        type="button"
        disabled={!current}
        onClick={() => navigate({ view: "sandbox", place: { subject: source, acts: [] } })}
      >
        {texts.inject}
      </button>
      <button type="button" onClick={() => save(fileName(source), source.text)}>
        {texts.save}
      </button>
    </>
  );

  return (
    <>
      <Header tools={tools}>
        <h1>
          <button type="button" onClick={() => setChoosing(true)}>
            {valid?.drawing.title ?? words.lab} <span aria-hidden="true">▾</span>
            <span class="hidden">{words.choose}</span>
          </button>
        </h1>
      </Header>
      <main class="design" data-ready={current ? "yes" : "no"}>
        {!valid && !draft.problem && <p>{draft.refusal ?? words.loading}</p>}
        {valid && group && comparesSizes && (
          <Sizes
            {...valid}
            group={group}
            sliders={besideSizes}
            draft={draft}
            close={() => setComparesSizes(false)}
          />
        )}
        {valid && (
          <>
            <section class="outcome">
              <p class="buttons">
                <button
                  type="button"
                  class="main"
                  disabled={!group}
                  hidden={comparesSizes}
                  onClick={() => setComparesSizes(true)}
                >
                  {texts.compare_sizes}
                </button>
                {groups.length > 1 && (
                  <select
                    aria-label={texts.resized_group}
                    value={group}
                    onChange={(event) => chooseGroup(event.currentTarget.value)}
                  >
                    {groups.map((name) => (
                      <option key={name}>{name}</option>
                    ))}
                  </select>
                )}
                <button type="button" aria-disabled={!unpinned} onClick={pin}>
                  {texts.pin}
                </button>
                {pins.length > 0 && (
                  <button
                    type="button"
                    onClick={() => document.getElementById("comparison")?.scrollIntoView()}
                  >
                    {texts.pinned(pins.length)}
                  </button>
                )}
              </p>
              <Profile
                value={valid.drawing.profile}
                choose={(profile) => draft.edit({ do: "set-profile", profile })}
              />
              <Result outcome={outcome} current={current} />
            </section>
            <section class="drawing" inert={!current}>
              <Canvas drawing={valid.drawing} draft={draft} />
              <Fields fields={valid.drawing.fields} draft={draft} />
              <Sliders
                sliders={sliders.filter((slider) => !besideSizes.includes(slider))}
                draft={draft}
              />
            </section>
          </>
        )}
        {source && <Editor source={source} draft={draft} />}
        {pins.length > 0 && (
          <Comparison
            columns={unpinned ? [...columns, { pin: unpinned, outcome, isPinned: false }] : columns}
            open={draft.open}
            remove={(pin) => setPins(pins.filter((other) => other !== pin))}
          />
        )}
      </main>
      {menu && isChoosing && (
        <Chooser
          menu={menu}
          close={() => setChoosing(false)}
          open={(subject) => {
            draft.open(subject);
            setChoosing(false);
          }}
        />
      )}
    </>
  );
}
