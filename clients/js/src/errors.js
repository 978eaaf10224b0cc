'use strict';

// index.d.ts describes each error.

class ApexError extends Error {
  /** @param message "WORD: sentence" */
  constructor(message, options) {
    super(message, options);
    this.name = new.target.name;
    this.code = wordOf(message);
  }
}

class FailedError extends ApexError {}

class FencedError extends FailedError {}

class UnknownOutcomeError extends ApexError {}

class HistoryGoneError extends ApexError {
  constructor(why, group, floor) {
    super(`HISTORY_GONE: ${why}; begin a new watch, and then read the keys again`);
    this.group = group;
    this.floor = floor;
  }
}

const CLOSED = 'CLOSED: this client was closed';
const UNANSWERED = 'TIMEOUT: no answer came in time';
const ABORTED = 'ABORTED: the signal was aborted';

function wordOf(message) {
  return message.split(':', 1)[0];
}

module.exports = {
  ApexError,
  FailedError,
  FencedError,
  UnknownOutcomeError,
  HistoryGoneError,
  CLOSED,
  UNANSWERED,
  ABORTED,
  wordOf,
};
