const numbers = new Intl.NumberFormat('en');

export const count = n => numbers.format(Math.round(n));

export const plural = (n, word) => `${count(n)} ${word}${n === 1 ? '' : 's'}`;

/** The sum of an object's values. */
export const total = counts => Object.values(counts).reduce((sum, n) => sum + n, 0);

export const rate = n => n === undefined ? '–' : n < 9.95 ? n.toFixed(1) : count(n);

export const bytes = n => {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  let at = 0;
  for (; n >= 1024 && at < units.length - 1; at++) n /= 1024;
  return `${n < 9.95 && at > 0 ? n.toFixed(1) : Math.round(n)} ${units[at]}`;
};

export const latency = seconds => seconds < 0.00995 ? `${(seconds * 1000).toFixed(1)} ms` : seconds < 1
  ? `${Math.round(seconds * 1000)} ms` : `${seconds.toFixed(1)} s`;

export const span = seconds => seconds < 120 ? `${Math.max(0, Math.round(seconds))} s` : seconds < 7200 ? `${Math.floor(seconds / 60)} min`
  : seconds < 172800 ? `${Math.floor(seconds / 3600)} h` : `${Math.floor(seconds / 86400)} d`;

export const clock = time => new Date(time).toLocaleTimeString('en-GB');

/** Whether the cluster is that of `mk up --simulated`. */
export const isSimulated = view => view.processes.some(p => p.kind === 'host');

/** A simulated node is listed with the processes, but has no process and no log. */
export const isSimulatedNode = process => process.kind === 'simulatedNode';

/** The role without the term: "leader (term 3)" is "leader". */
export const role = process => process.role.replace(/ \(.*/, '');

/** "ok", "warning" (runs, but is not healthy), "paused", "unknown" (its machine does not report) or "down". */
export const condition = process => process.state === 'paused' || process.state === 'unknown' ? process.state : process.state !== 'running' ? 'down'
  : process.reason ? 'warning' : 'ok';
