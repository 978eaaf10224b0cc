'use strict';

const { Command, Flag, frame, string } = require('./core/wire');

/** What each connection begins with: an AUTH with sequence 0, which gets no answer if it succeeds. Null without a secret. */
function loginOf({ token, user, password }) {
  if (token === undefined && user === undefined && password === undefined) return null;
  const hasToken = typeof token === 'string' && user === undefined && password === undefined;
  const hasPassword = token === undefined && typeof user === 'string' && typeof password === 'string';
  if (!hasToken && !hasPassword) throw new TypeError('a login has either a token, or a user and a password, as strings');
  const words = hasToken ? ['', token.trim()] : [user, password];
  return frame(Command.AUTH, Flag.DIRECT, 0, ...words.map((word) => string(Buffer.from(word))));
}

module.exports = { loginOf };
