'use strict';

/** Lets `await using` close the objects of a class, in the versions of Node.js that have it. */
function closeOnDispose(type) {
  if (Symbol.asyncDispose === undefined) return;
  type.prototype[Symbol.asyncDispose] = async function dispose() {
    await this.close();
  };
}

module.exports = { closeOnDispose };
