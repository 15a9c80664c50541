// Who is free in each quarter hour of a poll. The grid and the heat map both count from this.

const QUARTER_MINUTES = 15;

/** Returns the number of participants in a group. A group is a bitmask, because a poll can have 250 of them. */
export const countGroup = (group) => group.toString(2).replaceAll("0", "").length;

/** Returns those who are free in all of these quarters. */
export const getCommonGroup = (quarters) => quarters.reduce((group, { free }) => group & free, quarters[0]?.free ?? 0n);

/**
 * `quarters` has the poll's quarter hours in order. Each has its `start` and `end` in minutes since the epoch, its `date`,
 * `hour` and `minute` in the page's time zone, the groups `free` and `ifNeeded`, and `isRepeated` after clocks went back.
 */
export class Attendance {
  /** Takes the result of `fetchIntervals`, and a function that returns a local time such as `2030-01-08T10:00`. */
  constructor({ quorum, hours, busy, notPreferred }, toLocalTime) {
    this.quorum = quorum;
    this.names = [...busy.keys()];
    const starts = hours.flatMap(listQuarterStarts);
    const [busyGroups, notPreferredGroups] = [busy, notPreferred].map((intervals) => this.groupByQuarter(intervals));
    const everyone = this.toGroup(this.names);
    let latestTime = "";
    this.quarters = starts.map((start) => {
      const time = toLocalTime(start);
      const isRepeated = time <= latestTime;
      if (!isRepeated) latestTime = time;
      const [date, hour, minute] = time.split(/[T:]/);
      const free = everyone & ~(busyGroups.get(start) ?? 0n);
      const ifNeeded = free & (notPreferredGroups.get(start) ?? 0n);
      return { start, end: start + QUARTER_MINUTES, date, hour, minute, isRepeated, free, ifNeeded };
    });
  }

  toGroup(names) {
    const included = new Set(names);
    return this.names.reduce((group, name, index) => (included.has(name) ? group | (1n << BigInt(index)) : group), 0n);
  }

  toNames(group) {
    return this.names.filter((_, index) => (group >> BigInt(index)) & 1n);
  }

  /** Returns, by the start of a quarter, the group of those who have an interval in any part of it. */
  groupByQuarter(intervalsByName) {
    const groups = new Map();
    for (const [name, intervals] of intervalsByName) {
      const participant = this.toGroup([name]);
      for (const start of intervals.flatMap(listQuarterStarts)) groups.set(start, (groups.get(start) ?? 0n) | participant);
    }
    return groups;
  }

  /** Returns the quarters of the best meetings of this length. They rank by the quorum, and then by attendance. */
  findBestQuarters(minutes) {
    const length = Math.ceil(minutes / QUARTER_MINUTES);
    const [required, counted] = [this.quorum.must, this.quorum.attendees].map((names) => this.toGroup(names));
    const getMeeting = (index) => this.quarters.slice(index, index + length);
    const ranks = this.quarters.map(({ start }, index) => {
      if (this.quarters[index + length - 1]?.end !== start + length * QUARTER_MINUTES) return 0;
      const group = getCommonGroup(getMeeting(index));
      const hasQuorum = (group & required) === required && countGroup(group & counted) >= this.quorum.min_attendees;
      return countGroup(group) + (hasQuorum ? this.names.length : 0);
    });
    const bestRank = Math.max(1, ...ranks);
    return new Set(ranks.flatMap((rank, index) => (rank === bestRank ? getMeeting(index) : [])));
  }
}

function listQuarterStarts([start, end]) {
  const first = start - (start % QUARTER_MINUTES);
  return Array.from({ length: Math.ceil((end - first) / QUARTER_MINUTES) }, (_, index) => first + index * QUARTER_MINUTES);
}
