'use strict';

const { ApexClient } = require('./client');
const { ApexError, FailedError, FencedError, HistoryGoneError, UnknownOutcomeError } = require('./errors');
const { Transaction } = require('./transaction');

module.exports = {
  ApexClient,
  Transaction,
  ApexError,
  FailedError,
  FencedError,
  HistoryGoneError,
  UnknownOutcomeError,
};
