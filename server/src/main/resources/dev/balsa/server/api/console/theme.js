// @ts-check
/** Chooses light or dark before the first paint, so it is inlined in the page. */
(() => {
  const systemIsDark = matchMedia('(prefers-color-scheme: dark)');

  /** The user's choice, else the system's. */
  const apply = () => {
    document.documentElement.dataset.theme = localStorage.getItem('balsa-theme') || (systemIsDark.matches ? 'dark' : 'light');
  };
  apply();
  systemIsDark.addEventListener('change', apply);
  addEventListener('balsa-theme', apply);
})();
