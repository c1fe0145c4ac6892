// The token that `mk console` prints as a part of the address. It is kept in the storage of this page, which no other port can read.
const given = new URLSearchParams(location.hash.slice(1)).get('token');
if (given) {
  localStorage.setItem('token', given);
  window.history.replaceState(null, '', '/');
}

// An address that differs only behind the # does not load the page again.
addEventListener('hashchange', () => location.reload());

/** The address of a request to the console. */
export const address = (path, parameters = {}) =>
  `${path}?${new URLSearchParams({ ...parameters, token: localStorage.getItem('token') ?? '' })}`;

/** Sends a request to the console. The text is the response, or says why there is none. */
export async function request(method, path, parameters = {}, body = undefined) {
  try {
    const response = await fetch(address(path, parameters), { method, body });
    return { ok: response.ok, text: (await response.text()).trim() };
  } catch {
    return { ok: false, text: 'The console does not respond' };
  }
}
