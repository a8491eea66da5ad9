// For cleave_workload_host.js: gives a workload its settings, and notices misspelt properties.
'use strict';

const {Settings, internal: {Mistake}} = require('./cleave_workload');

const PROPERTIES = ['threads', 'keyed', 'shared', 'reads', 'dataType', 'refusals', 'byProcess',
  'permits', 'settings'];

/** How --set spells a value. What cannot be a setting stays, and Cleave refuses it. */
function textOf(value) {
  if (Array.isArray(value)) return value.map(textOf);
  return ['boolean', 'number'].includes(typeof value) ? String(value) : value ?? null;
}

/** The value that Cleave has chosen, with the type of the declared ones. */
function valueOf(name, declared) {
  const text = process.env[`CLEAVE_SETTING_${name.toUpperCase()}`];
  if (Array.isArray(declared)) {
    return declared.find((one) => text === undefined || textOf(one) === text);
  }
  if (text === undefined) return declared?.path ?? declared;
  if (typeof declared !== 'number') return text;
  if (text.trim() && Number.isFinite(Number(text))) return Number(text);
  throw new Mistake(`the setting ${name} must be a number, not '${text}'`);
}

/** Replaces each declaration by its value, in place. Returns the declarations for Cleave. */
function chooseSettings(settings) {
  if (!(settings instanceof Settings)) return {};  // A plain object is the workload's own.
  return Object.fromEntries(Object.entries(settings).map(([name, one]) => {
    const declared = typeof one === 'boolean' ? [one, !one] : one;
    settings[name] = valueOf(name, declared);
    return [name, textOf(declared)];
  }));
}

/** Notes on properties such as `read` for `reads`. They may also be the workload's own. */
function misspelt(workload) {
  const stem = (name) => name.toLowerCase().replaceAll('_', '').replace(/s$/, '');
  return Object.entries(workload).flatMap(([name, value]) => {
    const meant = PROPERTIES.find((known) => stem(known) === stem(name));
    const wrong = meant && !(meant in workload) && typeof value !== 'function';
    return wrong ? [`\`${name}\` means nothing to Cleave: did you mean \`${meant}\`?`] : [];
  });
}

module.exports = {chooseSettings, misspelt};
