// The view for injecting faults freely, and for single exercises.

import { useCallback, useEffect, useState } from "preact/hooks";
import type { Subject } from "../answers";
import { Exercise, Exercises, type Task } from "../exercises/exercise";
import { Problem } from "../problem";
import { Header, useShell } from "../shell";
import type { Situation } from "../situation";
import { worstService } from "../stage/outages";
import { useSimulation } from "../stage/simulation";
import { Stage } from "../stage/stage";
import { useTexts, useWords } from "../words";
import { Chooser, written } from "./chooser";
import { Share } from "./share";
import { Studies, type Study } from "./study";
import { TEXTS } from "./words";

const START: Situation = { subject: { template: "etcd" }, acts: [] };

type Window = "choose" | "exercises" | "study" | "share";

export function Sandbox() {
  const words = useWords();
  const texts = useTexts(TEXTS);
  const { navigate, route, menu, results, setResults } = useShell();
  const simulation = useSimulation();
  const { situation, bench, moment, clock, show } = simulation;
  const [window_, setWindow] = useState<Window>();
  const [task, setTask] = useState<Task>();
  /** Counts the openings, so that the same exercise can start again. */
  const [turn, setTurn] = useState(0);
  const [studies, setStudies] = useState<Study[]>([]);

  const open = useCallback(
    (subject: Subject, task?: Task) => {
      show({ subject, acts: [] });
      setTask(task);
      setTurn((turn) => turn + 1);
      setWindow(undefined);
    },
    [show],
  );
  const openTask = (task: Task) => open({ exercise: task.name, variation: task.variation }, task);

  const { place } = route;
  useEffect(() => {
    const found = place === "broken" ? undefined : place;
    setTask(undefined);
    show(found ?? START, { now: found?.now ?? 0, runs: false });
  }, [place, show]);
  useEffect(() => {
    const over = (event: DragEvent) => event.preventDefault();
    const drop = async (event: DragEvent) => {
      event.preventDefault();
      const file = event.dataTransfer?.files[0];
      if (file) {
        open(await written(file));
      }
    };
    addEventListener("dragover", over);
    addEventListener("drop", drop);
    return () => {
      removeEventListener("dragover", over);
      removeEventListener("drop", drop);
    };
  }, [open]);

  const subject = situation?.subject;
  const service = simulation.service ?? worstService(simulation.story?.moments ?? [], clock.now);
  const isAsked = task !== undefined && situation?.script === undefined;
  const template = subject && "template" in subject ? subject : undefined;
  const known = menu?.templates.find((one) => one.template === template?.template);
  const count = template?.nodes ?? known?.nodes ?? 1;
  const titleOf = (): string => {
    if (task) {
      return menu?.exercises.find((one) => one.name === task.name)?.title ?? "";
    }
    const design = subject && "design" in subject ? subject.design : undefined;
    return (template && words.titles[template.template]) ?? design ?? bench?.name ?? "";
  };
  const [least, most] = known?.range ?? [1, 1];
  const resize = (nodes: number) => template && open({ template: template.template, nodes });
  const tools = (["exercises", "study", "share"] as const).map((name) => (
    <button key={name} type="button" onClick={() => setWindow(name)}>
      {words[name]}
    </button>
  ));

  return (
    <>
      <Header tools={tools}>
        <h1>
          <button type="button" onClick={() => setWindow("choose")}>
            {titleOf() || words.lab} <span aria-hidden="true">▾</span>
            <span class="hidden">{words.choose}</span>
          </button>
        </h1>
        {known && least < most && (
          <div class="count">
            <button
              type="button"
              aria-label={words.fewer}
              disabled={count <= least}
              onClick={() => resize(count - 1)}
            >
              −
            </button>{" "}
            {words.machines(count)}{" "}
            <button
              type="button"
              aria-label={words.more}
              disabled={count >= most}
              onClick={() => resize(count + 1)}
            >
              +
            </button>
          </div>
        )}
      </Header>
      <Stage simulation={simulation} isLocked={isAsked} isGuided={task !== undefined}>
        {place === "broken" && <Problem problem={{ message: words.broken_link }} />}
        {task && menu && bench && situation && (
          <Exercise
            key={turn}
            task={task}
            menu={menu}
            bench={bench}
            answered={(answer) => setResults({ ...results, answers: [...results.answers, answer] })}
            reveal={(script) => show({ ...situation, script, acts: [] }, { now: 0, runs: true })}
            open={openTask}
            end={() => setTask(undefined)}
          />
        )}
        {moment && !task && situation?.acts.length === 0 && clock.now === 0 && (
          <section class="invitation">
            <p>{words.invitation}</p>
            <p class="buttons">
              <button type="button" class="main" onClick={() => navigate({ view: "course" })}>
                {texts.start_course}
              </button>
              <button type="button" onClick={() => navigate({ view: "design", place: situation })}>
                {texts.edit}
              </button>
            </p>
          </section>
        )}
      </Stage>
      {menu && window_ === "choose" && (
        <Chooser menu={menu} open={open} close={() => setWindow(undefined)} />
      )}
      {menu && window_ === "exercises" && (
        <Exercises
          menu={menu}
          mine={results}
          keep={setResults}
          open={openTask}
          close={() => setWindow(undefined)}
        />
      )}
      {menu && subject && window_ === "study" && (
        <Studies
          menu={menu}
          subject={subject}
          title={template ? `${titleOf()} × ${count}` : titleOf()}
          service={service}
          studies={studies}
          keep={setStudies}
          close={() => setWindow(undefined)}
        />
      )}
      {bench && situation && window_ === "share" && (
        <Share
          bench={bench}
          place={{ ...situation, now: clock.now }}
          close={() => setWindow(undefined)}
        />
      )}
    </>
  );
}
