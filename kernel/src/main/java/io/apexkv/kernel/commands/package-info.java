/**
 * Parses, authorizes and dispatches client requests. {@code Requests} takes each frame, and the
 * first {@code CommandHandler} that knows its command checks it and acts:
 *
 * <pre>
 *   KeyRequests        GET, GET_ITEM, PUT, DEL, CAS, TXN, LONG_TXN, COMMAND, SCAN, READ_INDEX
 *   DirectedRequests   requests that name another server
 *   KeyspaceRequests   IN_KEYSPACE, GET_KEYSPACES
 *   SessionRequests    OPEN_SESSION, CLOSE_SESSION
 *   WatchService       WATCH, WATCH_MORE, UNWATCH
 *   Descriptions       PING, METRICS, DESCRIBE
 *   BackupRequests     SAVE_SNAPSHOT, FETCH_SNAPSHOT
 *   CutRequests        CAPTURE_CHANGES, FETCH_CHANGES, PAUSE_WRITES
 *   ClusterRequests    GET_MAP, GET_CLAIM, CHANGE_MAP, TRANSFER_LEADER
 *   RescueRequests     GET_GROUP, REFOUND
 *   RepairRequests     GET_REPAIRS, SCRUB
 *   RevisionRequests   HISTORY_READ, HISTORY_WRITE
 *   UserRequests       GET_USERS, SET_USERS, WATCH_USERS, CONFIRM_USERS
 * </pre>
 *
 * <p>Terms:
 *
 * <ul>
 *   <li><b>refusal</b>: the whole text of an ERROR. It begins with an {@code ErrorWord}.
 *   <li><b>operation</b>: what a command does to one key, with or without a session.
 * </ul>
 */
package io.apexkv.kernel.commands;
