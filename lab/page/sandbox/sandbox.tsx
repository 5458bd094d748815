// The view for injecting faults freely, and for single exercises.

import { useCallback, useEffect, useState } from "preact/hooks";
import type { Subject } from "../answers";
import { NOTHING } from "../board/permit";
import type { Asked } from "../exercises/answers";
import { Exercise, isUnanswered } from "../exercises/exercise";
import { Exercises, following } from "../exercises/list";
import { PACKED, taskIn } from "../exercises/own";
import { IS_RECORDED } from "../exercises/recorded";
import { TEXTS as EXERCISE_TEXTS } from "../exercises/words";
import { Problem } from "../problem";
import { Header, useShell } from "../shell";
import type { Situation, Task } from "../situation";
import { useSimulation } from "../stage/simulation";
import { Stage } from "../stage/stage";
import { useTexts, useWords } from "../words";
import { Chooser, written } from "./chooser";
import { Share, ShareQuestion } from "./share";
import { Studies, type Study } from "./study";
import { TEXTS } from "./words";

const START: Situation = { subject: { template: "etcd" }, acts: [] };

type Window = "choose" | "exercises" | "study" | "share";

export function Sandbox() {
  const words = useWords();
  const texts = useTexts(TEXTS);
  const exerciseTexts = useTexts(EXERCISE_TEXTS);
  const { navigate, route, menu } = useShell();
  const simulation = useSimulation();
  const { situation, topology, moment, clock, service, show } = simulation;
  const opensList = IS_RECORDED ? !route.task : PACKED.length > 0 && !location.href.includes("#");
  const [dialog, setDialog] = useState<Window | undefined>(opensList ? "exercises" : undefined);
  const [task, setTask] = useState<Task>();
  const [asked, setAsked] = useState<Asked>();
  /** Counts the openings, so that the same exercise can start again. */
  const [turn, setTurn] = useState(0);
  const [studies, setStudies] = useState<Study[]>([]);

  const openTask = useCallback((task: Task | undefined) => {
    setTask(task);
    setAsked(undefined);
    setTurn((turn) => turn + 1);
    setDialog(undefined);
  }, []);
  const open = useCallback(
    (subject: Subject) => {
      const task = taskIn(subject);
      openTask(task);
      if (!task) {
        show({ subject, acts: [] });
      }
    },
    [show, openTask],
  );

  const { place } = route;
  const first = IS_RECORDED && !route.task ? (PACKED[0] ?? menu?.exercises[0])?.name : undefined;
  useEffect(() => {
    if (route.task) {
      return openTask(route.task);
    }
    if (IS_RECORDED) {
      return setTask(first === undefined ? undefined : { name: first });
    }
    const linked = place === "broken" ? undefined : place;
    setTask(undefined);
    show(linked ?? START, { now: linked?.now ?? 0, runs: linked?.runs ?? false });
  }, [place, route.task, first, show, openTask]);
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
  const isAsked = task !== undefined && isUnanswered(simulation);
  const next = task && asked && menu && !isAsked && following(task, menu);
  const template = subject && "template" in subject ? subject : undefined;
  const menuEntry = menu?.templates.find((entry) => entry.template === template?.template);
  const count = template?.nodes ?? menuEntry?.nodes ?? 1;
  // In some templates, the count sizes only one group of nodes.
  const total = topology?.nodes.length ?? count;
  const titleOf = (): string => {
    if (task) {
      return asked?.title ?? "";
    }
    const design = subject && "design" in subject ? subject.design : undefined;
    return (template && words.titles[template.template]) ?? design ?? topology?.name ?? "";
  };
  const [minNodes, maxNodes] = menuEntry?.range ?? [1, 1];
  const resize = (nodes: number) => template && open({ template: template.template, nodes });
  const dialogs = ["exercises", "study", "share"] as const;
  const tools = dialogs
    .filter((name) => !IS_RECORDED || name !== "study")
    .map((name) => (
      <button
        key={name}
        type="button"
        disabled={isAsked && name === "study"}
        onClick={() => setDialog(name)}
      >
        {words[name]}
      </button>
    ));

  return (
    <>
      <Header tools={tools}>
        <h1>
          <button type="button" onClick={() => setDialog(IS_RECORDED ? "exercises" : "choose")}>
            {titleOf() || words.lab} <span aria-hidden="true">▾</span>
            <span class="hidden">{words.choose}</span>
          </button>
        </h1>
        {menuEntry && minNodes < maxNodes && (
          <div class="count">
            <button
              type="button"
              aria-label={words.fewer}
              disabled={count <= minNodes}
              onClick={() => resize(count - 1)}
            >
              −
            </button>{" "}
            {words.machines(total)}{" "}
            <button
              type="button"
              aria-label={words.more}
              disabled={count >= maxNodes}
              onClick={() => resize(count + 1)}
            >
              +
            </button>
          </div>
        )}
      </Header>
      <Stage
        simulation={simulation}
        isLocked={isAsked}
        isGuided={task !== undefined}
        permit={IS_RECORDED ? NOTHING : undefined}
      >
        {place === "broken" && <Problem problem={{ message: words.broken_link }} />}
        {task && (
          <Exercise
            key={turn}
            simulation={simulation}
            task={task}
            asksName={route.task !== undefined && dialog !== "exercises"}
            onAsked={setAsked}
          >
            {next && (
              <button type="button" class="main" onClick={() => openTask(next)}>
                {exerciseTexts.next}
              </button>
            )}
            <button
              type="button"
              hidden={IS_RECORDED}
              onClick={() => (situation ? setTask(undefined) : open(START.subject))}
            >
              {exerciseTexts.end}
            </button>
          </Exercise>
        )}
        {moment &&
          !task &&
          !situation?.script &&
          situation?.acts.length === 0 &&
          clock.now === 0 && (
            <section class="invitation">
              <p>{words.invitation}</p>
              <p class="buttons">
                <button type="button" class="main" onClick={() => navigate({ view: "course" })}>
                  {texts.start_course}
                </button>
                <button
                  type="button"
                  onClick={() => navigate({ view: "design", place: situation })}
                >
                  {texts.edit}
                </button>
              </p>
            </section>
          )}
      </Stage>
      {menu && dialog === "choose" && (
        <Chooser menu={menu} open={open} close={() => setDialog(undefined)} />
      )}
      {menu && dialog === "exercises" && (
        <Exercises menu={menu} open={openTask} close={() => setDialog(undefined)} />
      )}
      {menu && subject && dialog === "study" && (
        <Studies
          menu={menu}
          subject={subject}
          countsAll={total === count}
          title={template ? `${titleOf()} × ${count}` : titleOf()}
          service={service}
          studies={studies}
          keep={setStudies}
          close={() => setDialog(undefined)}
        />
      )}
      {task && asked && dialog === "share" && (
        <ShareQuestion task={task} asked={asked} close={() => setDialog(undefined)} />
      )}
      {!task && topology && situation && dialog === "share" && (
        <Share
          topology={topology}
          place={{ ...situation, now: clock.now, runs: false }}
          set={simulation.story?.set}
          close={() => setDialog(undefined)}
        />
      )}
    </>
  );
}
