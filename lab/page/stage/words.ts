const en = {
  downtime: "Downtime so far",
  of_it_read_only: (time: string): string => `${time} of it read-only`,
  degraded_for: (time: string): string => `degraded for ${time}`,
  lost: "Lost writes",
  none: "none",
  not_modelled: "not modelled",
  some: "some",
  worth: (time: string): string => `${time} of writes`,
  split_brain: "Split brain: more than one node acts as the primary.",
  recovered: (time: string): string => `Recovered after ${time} of downtime in total.`,
  still_gray: (nodes: string): string => `A gray failure remains on ${nodes}.`,
  service: "Service",
  affected: (count: number, all: number): string => `${count} of ${all} services affected`,
  shortcuts: "Keyboard shortcuts",
  power: "Power a node off or on, counted in the order of the scenario",
  together_help: "Pauses the clock: select several faults, then press Play",
};

const ko: typeof en = {
  downtime: "누적 다운타임",
  of_it_read_only: (time) => `그중 읽기 전용 ${time}`,
  degraded_for: (time) => `성능 저하 ${time}`,
  lost: "유실된 쓰기",
  none: "없음",
  not_modelled: "모델에 없음",
  some: "있음",
  worth: (time) => `${time} 분량`,
  split_brain: "스플릿 브레인: 둘 이상의 노드가 프라이머리로 동작합니다.",
  recovered: (time) => `복구되었습니다. 다운타임은 모두 ${time}입니다.`,
  still_gray: (nodes) => `${nodes}에는 그레이 장애가 남아 있습니다.`,
  service: "서비스",
  affected: (count, all) => `서비스 ${all}개 중 ${count}개 영향`,
  shortcuts: "키보드 단축키",
  power: "노드 전원 끄기 또는 켜기(시나리오의 순서)",
  together_help: "시간을 멈춥니다. 장애를 여러 개 선택한 뒤 재생을 누르세요",
};

export const TEXTS = { en, ko };
