// What every page has: the switch between light and dark, commands that follow a moved folder, a button that copies
// each of them, links into folded parts, the view of wide diagrams, and the filter of a list of tests.
const themeButton = document.getElementById('theme');
themeButton.hidden = false;
// The next page begins with the same theme, unless the browser forbids storage.
const withStorage = use => {
  try {
    use(localStorage);
  } catch {  // The theme then lasts for this page.
  }
};
withStorage(storage => {
  const theme = storage.getItem('cleave-theme');
  if (theme) document.documentElement.dataset.theme = theme;
});
themeButton.addEventListener('click', () => {
  const {dataset} = document.documentElement;
  const dark =
      dataset.theme ? dataset.theme === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
  dataset.theme = dark ? 'light' : 'dark';
  withStorage(storage => storage.setItem('cleave-theme', dataset.theme));
});

const shellWord = word => /^[\w./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
// The whole path of the program was that of another checkout.
const fromAnyCheckout = command => command.replace(/^(\/\S*|'\/[^']*')/, 'cleave');

// A page cannot follow the link `latest`, which will lead to another run soon. So this puts the
// run's own name there. The link of a whole store also skips the folder of the run's workload.
const withoutLatest = (here, written) => {
  const parts = here.split('/'), link = parts.lastIndexOf('latest'), rest = parts.slice(link + 1);
  const names = written.split('/'), [folder, run] = ['', ...names].slice(names.length - rest.length - 1);
  if (link < 0 || !/^\d{8}T/.test(run)) return here;
  const skipped = rest.length === 0 && folder && parts[link - 1] !== folder ? [folder] : [];
  return [...parts.slice(0, link), ...skipped, run, ...rest].join('/');
};

// People move and copy a run after its report was written. The page lies in the run's directory.
const followMovedRun = () => {
  const commands = [...document.querySelectorAll('.next code')], name = '/report.html';
  if (commands.length === 0) return;
  if (location.protocol !== 'file:') {  // A URL does not tell where the run lies.
    const textContent = 'These commands name the folder in which the run was written. ' +
        'If it is no longer there, download its folder, and name that instead.';
    const note = Object.assign(document.createElement('p'), {className: 'quiet', textContent});
    document.querySelector('.next').after(note);
    return;
  }
  if (!location.pathname.endsWith(name)) return;
  const written = commands[0].textContent.replace(/^.*? replay /, '');
  const path = written.replace(/^'(.*)'$/, '$1').replaceAll("'\\''", "'");
  const here = withoutLatest(decodeURIComponent(location.pathname).slice(0, -name.length), path);
  if (('/' + here).endsWith('/' + path)) return;
  for (const code of commands) {
    const at = code.textContent.lastIndexOf(' ' + written) + 1;
    code.textContent =
        fromAnyCheckout(code.textContent.slice(0, at)) + shellWord(here) + code.textContent.slice(at + written.length);
  }
};
followMovedRun();

// The command of a shrunk failure names a schedule, which has moved with the page.
for (const source of location.protocol === 'file:' ? document.querySelectorAll('pre[data-schedule]') : []) {
  const path = decodeURIComponent(new URL(source.dataset.schedule, location.href).pathname);
  const [option, word] = source.textContent.match(/ --schedule ((?:'[^']*'|\\'|[^\s'])+)/) ?? [];
  if (!option || ('/' + path).endsWith('/' + word.replaceAll("'", ''))) continue;
  source.textContent = fromAnyCheckout(source.textContent).replace(option, () => ` --schedule ${shellWord(path)}`);
}

// A browser would break a line after the dashes of an option.
const keepWordsWhole = source => source.replaceChildren(...source.textContent.split(/(\s+)/).map(
    (text, place) => place % 2 ? text : Object.assign(document.createElement('span'), {textContent: text})));

for (const source of document.querySelectorAll('.command pre, .next code')) {
  keepWordsWhole(source);
  const button = document.createElement('button');
  Object.assign(button, {type: 'button', className: 'button copy', textContent: 'Copy'});
  source.after(button);
  button.addEventListener('click', async () => {
    try {
      await navigator.clipboard.writeText(source.textContent ?? '');
      button.textContent = 'Copied';
    } catch {  // no access to the clipboard: select the text, so that the reader can press Ctrl+C
      getSelection()?.selectAllChildren(source);
      button.textContent = 'Selected';
    }
    setTimeout(() => {
      button.textContent = 'Copy';
    }, 1500);
  });
}

const unfoldTarget = () => {
  const target = document.getElementById(location.hash.slice(1));
  if (!target?.closest('details')) return;
  for (let fold = target.closest('details'); fold; fold = fold.parentElement.closest('details')) {
    fold.open = true;
  }
  target.scrollIntoView({behavior: 'instant'});
};
addEventListener('hashchange', unfoldTarget);
unfoldTarget();

// Scrolls wide diagrams so that the accused operation is in view.
const showAccused = () => {
  for (const box of document.querySelectorAll('.scroll')) {
    const accused = box.querySelector('.accused')?.getBoundingClientRect(), frame = box.getBoundingClientRect();
    if (!accused || accused.right <= frame.right) continue;
    box.scrollLeft += Math.min(accused.right - frame.right + 8, accused.left - frame.left - 8);
  }
};

// Keeps the name of each row of a diagram in sight while it scrolls.
const keepNames = ({target: box}) => {
  for (const name of box.querySelectorAll?.(':scope > .spacetime > .who') ?? []) {
    const picture = name.closest('svg');
    const scale = picture.getBoundingClientRect().width / picture.viewBox.baseVal.width;
    const hidden = box.scrollLeft / scale - name.getAttribute('x');
    const alone = box.querySelectorAll(`.who[y="${name.getAttribute('y')}"]`).length === 1;
    name.setAttribute('dx', alone ? Math.max(hidden, 0) : 0);
  }
};

addEventListener('scroll', keepNames, true);
addEventListener('toggle', showAccused, true);  // a diagram that was collapsed had no size
showAccused();

const testFilter = document.getElementById('filter');
if (testFilter instanceof HTMLInputElement) {
  testFilter.hidden = false;
  // Some pages write "stale read", and others "stale-read".
  const plain = text => text.toLowerCase().replaceAll('-', ' ');
  const items = [...document.querySelectorAll(
      ':is(#changes, #tests, #grid) tbody tr, .failing, .test-charts, #findings article, .promise')].map(item => {
    const article = item.closest('article'), anomaly = article?.querySelector('h3')?.textContent ?? '';
    // A cell of the grid has only a sign for its result, and a failure has only its colour.
    const results = [['.valid', 'passed'], ['.invalid', 'failed']]
        .filter(([style]) => item.closest('#grid') && item.querySelector(style)).map(([, word]) => word);
    if (article?.matches('.status-failed')) results.push('failed invalid');
    return {item, text: plain(`${anomaly} ${item.textContent} ${results.join(' ')}`)};
  });
  const count = Object.assign(document.createElement('p'), {id: 'filtered', className: 'quiet', role: 'status'});
  testFilter.after(count);
  testFilter.addEventListener('input', () => {
    const words = plain(testFilter.value).split(' ').filter(word => word);
    for (const {item, text} of items) {
      item.toggleAttribute('hidden', !words.every(word => text.includes(word)));
    }
    const hidden = items.filter(({item}) => item.hidden).length;
    count.textContent = hidden > 0 ? `The filter hides ${hidden} of ${items.length} entries.` : '';
    // A match must not stay in a folded part, and a part without a match says nothing.
    for (const part of document.querySelectorAll('.part, .night article')) {
      const match = part.querySelector(':is(tbody tr, .failing, .test-charts):not([hidden])');
      part.toggleAttribute('hidden', !match);
      if (part.matches('.part')) part.toggleAttribute('open', words.length > 0);
    }
  });
}
