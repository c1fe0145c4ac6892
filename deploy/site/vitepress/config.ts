import { slug } from 'github-slugger';
import { defineConfig } from 'vitepress';
import { asOnGitHub, pageOf } from './markdown.js';
import { sidebar } from './sidebar.js';

const base = process.env.SITE_BASE ?? '/';
const repository = process.env.SITE_REPOSITORY?.replace(/\/$/, '');

export default defineConfig({
  title: 'MiniKube',
  description: 'A small distributed Kubernetes, made to be read, run and broken',
  base,
  srcDir: 'pages',
  outDir: '../site',
  rewrites: pageOf,
  metaChunk: true,
  ignoreDeadLinks: 'localhostLinks',
  head: [['link', { rel: 'icon', href: `${base}icon.svg` }]],
  markdown: {
    html: false,
    attrs: { disable: true },
    anchor: { slugify: slug },
    config: (markdown) => { asOnGitHub(markdown, repository); },
  },
  themeConfig: {
    logo: '/icon.svg',
    nav: [
      { text: 'First cluster', link: '/docs/start/first-cluster' },
      { text: 'How it works', link: '/docs/learn/how-it-works' },
      { text: 'All pages', link: '/docs/' },
    ],
    sidebar: sidebar('pages/docs/README.md'),
    search: { provider: 'local', options: { detailedView: true } },
    socialLinks: repository ? [{ icon: 'github', link: repository }] : [],
  },
});
