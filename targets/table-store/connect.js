// Connects to Table Store with the official SDK: to the service if the environment names its
// endpoint, and to the local server otherwise.
'use strict';

const http = require('http');
const https = require('https');
const TableStore = require('tablestore');

/** What the local server accepts. */
const LOCAL = {instancename: 'cleave', accessKeyId: 'local', accessKeySecret: 'local'};

/** A client that sends each request once, and waits for its answer while the connection lasts. */
function connect(host, port) {
  const {env} = process;
  const service = env.TABLESTORE_ENDPOINT && {
    endpoint: env.TABLESTORE_ENDPOINT,
    instancename: env.TABLESTORE_INSTANCE_NAME,
    accessKeyId: env.TABLESTORE_ACCESS_KEY_ID,
    accessKeySecret: env.TABLESTORE_ACCESS_KEY_SECRET,
  };
  const {endpoint, ...account} = service || {endpoint: `http://${host}:${port}`, ...LOCAL};
  const {Agent} = endpoint.startsWith('https:') ? https : http;
  const httpOptions = {agent: new Agent({keepAlive: true})};
  return new TableStore.Client({endpoint, ...account, httpOptions, maxRetries: 0});
}

/**
 * The service's code for an error, such as OTSConditionCheckFail, or undefined if it did not
 * answer. The SDK has only the HTTP status in `code`, and all of the answer in `message`.
 */
const codeOf = (error) => (/OTS[A-Z]\w+/.exec(error.message) || [])[0];

/** Refused before anything was done. */
const BUSY = ['OTSPartitionUnavailable', 'OTSServerBusy', 'OTSTableNotReady',
              'OTSRowOperationConflict', 'OTSNotEnoughCapacityUnit'];
const isBusy = (error) => BUSY.includes(codeOf(error));

/** The request may have been executed. Only one that may happen twice can be repeated. */
const UNCERTAIN = ['OTSTimeout', 'OTSInternalServerError', 'OTSServerUnavailable'];

module.exports = {BUSY, LOCAL, UNCERTAIN, codeOf, connect, isBusy};
