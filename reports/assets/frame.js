// What every page has: the switch between light and dark, a button that copies each command,
// links into folded parts, the view of wide diagrams, and the filter of a list of tests.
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

// A browser would break a line after the dashes of an option.
const keepWordsWhole = source => source.replaceChildren(...source.textContent.split(/(\s+)/).map(
    (text, place) => place % 2 ? text : Object.assign(document.createElement('span'), {textContent: text})));

for (const source of document.querySelectorAll('.command pre, .next code')) {
  keepWordsWhole(source);
  source.addEventListener('change', () => keepWordsWhole(source));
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
