import { existsSync } from 'node:fs';
import { posix } from 'node:path';
import type { MarkdownEnv, MarkdownRenderer } from 'vitepress';

type Token = ReturnType<MarkdownRenderer['parse']>[number];

/** A README is the index page of its folder. */
export function pageOf(file: string): string {
  return file.replace(/(^|\/)README\.md$/, '$1index.md');
}

/** Makes pages that are written for GitHub mean the same on the site. */
export function asOnGitHub(markdown: MarkdownRenderer, repository: string | undefined): void {
  markdown.core.ruler.after('normalize', 'comments', (state) => {
    state.src = state.src.replace(/^<!--.*?-->\n/s, '');
  });
  markdown.core.ruler.after('inline', 'links', (state) => {
    const page = (state.env as Partial<MarkdownEnv>).relativePath ?? '';
    for (const { children } of state.tokens) redirectLinks(children ?? [], posix.dirname(page), repository);
  });

  // Vue would read {{ … }} as an expression.
  for (const name of ['text', 'code_inline']) {
    const render = markdown.renderer.rules[name];
    if (render) markdown.renderer.rules[name] = (...parts) => render(...parts).replaceAll('{{', '&#123;&#123;');
  }
}

/** Source files are not a part of the site. Links to them lead to the repository, or become plain text if it is unknown. */
function redirectLinks(tokens: Token[], folder: string, repository: string | undefined): void {
  tokens.forEach((token, index) => {
    const [, path, anchor = ''] = /^([^:#]+)(#.*)?$/.exec(token.attrGet('href') ?? '') ?? [];
    if (token.type !== 'link_open' || path === undefined) return;
    const file = posix.join(folder, path);
    if (file.endsWith('.md') && existsSync(`pages/${file}`)) {
      token.attrSet('href', pageOf(path) + anchor);
    } else if (repository) {
      token.attrSet('href', `${repository}/blob/HEAD/${file}${anchor}`);
    } else {
      for (const end of [token, tokens.slice(index).find((next) => next.type === 'link_close')]) if (end) end.type = 'text';
    }
  });
}
