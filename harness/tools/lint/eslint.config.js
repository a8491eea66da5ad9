// ESLint's recommended rules, for scripts of Node.js and of the reports' pages.
const globals = require('globals');

module.exports = [
  require('@eslint/js').configs.recommended,
  {languageOptions: {globals: {...globals.browser, ...globals.node}}},
  // The page's scripts are joined into one, and share their top-level names.
  {files: ['reports/**/*.js'], languageOptions: {sourceType: 'script'}},
];
