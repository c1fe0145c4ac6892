import typescript from 'typescript-eslint';

export default [
  { ignores: ['.vitepress/cache', '.vitepress/.temp'] },
  ...typescript.configs.strictTypeChecked,
  { languageOptions: { parserOptions: { projectService: true } } },
];
