// What every page has: the switch between light and dark, a button that copies each command, and
// links into folded parts.
const themeButton = document.getElementById('theme');
themeButton.hidden = false;
themeButton.addEventListener('click', () => {
  const {dataset} = document.documentElement;
  const dark =
      dataset.theme ? dataset.theme === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
  dataset.theme = dark ? 'light' : 'dark';
});

for (const source of document.querySelectorAll('.command pre, .next code')) {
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
