'use strict';

/** Lets `await using` close the objects of a class. */
function closeOnDispose(type) {
  type.prototype[Symbol.asyncDispose] = async function dispose() {
    await this.close();
  };
}

module.exports = { closeOnDispose };
