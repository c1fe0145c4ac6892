// Usage: node record.ts MK OUTPUT.gif
// Kills the store's leader in the console of a running cluster, starts it again, and records what the console shows.
import { execFileSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { chromium, type Page } from 'playwright-core';
import { encodeGif, type Shot } from './gif.ts';

const frameTime = 500;
const storeLeader = '[data-process^=store-][data-role^=leader]';

function findBrowser(): string {
  const names = ['chromium', 'chromium-browser', 'google-chrome'];
  const found = (process.env.PATH ?? '').split(':').flatMap((folder) => names.map((name) => `${folder}/${name}`)).find(existsSync);
  if (!found) throw new Error(`the recording needs one of these browsers on the PATH: ${names.join(', ')}`);
  return found;
}

/** Takes screenshots until the element has appeared, and for some frames more. */
async function film(page: Page, selector: string, framesAfter: number): Promise<Shot[]> {
  const shots: Shot[] = [];
  const deadline = Date.now() + 60_000;
  for (let left = framesAfter; left > 0;) {
    const begin = Date.now();
    if (begin > deadline) throw new Error(`the console did not show ${selector} within a minute`);
    if (left < framesAfter || await page.locator(selector).count() > 0) left--;
    const png = await page.screenshot();
    await setTimeout(Math.max(0, begin + frameTime - Date.now()));
    shots.push({ png, delay: Date.now() - begin });
  }
  return shots;
}

async function killLeader(page: Page): Promise<Shot[]> {
  await page.waitForSelector('#status[data-state=ok]');
  // The console's own client fills its bars of reads and writes in this time.
  await setTimeout(30_000);
  const leader = `[data-process=${await page.getAttribute(storeLeader, 'data-process') ?? ''}]`;
  const shots = await film(page, leader, 3);
  await page.click(leader);
  await page.hover('[data-verb=kill]');
  shots.push(...await film(page, '[data-verb=kill]', 3));
  await page.click('[data-verb=kill]');
  try {
    shots.push(...await film(page, `${storeLeader}:not(${leader})`, 8));
  } finally {
    await page.click('[data-verb=start]');
  }
  return [...shots, ...await film(page, '#status[data-state=ok]', 6)];
}

async function record(mk: string, output: string): Promise<void> {
  const address = execFileSync(mk, ['console'], { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] }).trim();
  const browser = await chromium.launch({ executablePath: findBrowser(), args: ['--disable-gpu'] });
  try {
    const page = await browser.newPage({ viewport: { width: 1280, height: 720 }, colorScheme: 'light', reducedMotion: 'reduce' });
    await page.goto(address);
    console.error('… recording, which takes about a minute');
    writeFileSync(output, encodeGif(await killLeader(page)));
    console.log(output);
  } finally {
    await browser.close();
  }
}

const [mk = 'mk', output = 'killed-leader.gif'] = process.argv.slice(2);
await record(mk, output).catch((error: unknown) => {
  console.error(`error: ${error instanceof Error ? error.message : String(error)}`);
  console.error('The recording needs a healthy cluster of `sudo ./mk up`.');
  process.exitCode = 1;
});
