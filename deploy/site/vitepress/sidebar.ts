import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import type { DefaultTheme } from 'vitepress';

/** The sidebar follows the manual's index: a group for each section, and an entry for each row of the section's table. */
export function sidebar(index: string): DefaultTheme.SidebarItem[] {
  return readFileSync(index, 'utf8').split(/^## /m).slice(1).map((section) => {
    const text = section.slice(0, section.indexOf('\n'));
    const items = [...section.matchAll(/^\| \[(.+?)\]\((.+?)\.md\)/gm)]
      .map(([, title = '', page = '']) => ({ text: title.replaceAll('`', ''), link: posix.join('/docs', page) }));
    return { text, items, collapsed: text.startsWith('Reference') };
  });
}
