package io.apexkv.cli.repl;

import io.apexkv.client.core.OperationResult;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.TransactionResult;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.Style;
import io.apexkv.console.text.ValueText;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import java.math.BigDecimal;
import java.util.List;
import java.util.stream.IntStream;

/** The outcome of a transaction, or of a short form of one, in words and in JSON. */
final class TransactionText {

  private TransactionText() {}

  /** A short form gets one line. TXN gets its branch, and then a line for each operation. */
  static OutcomeText of(Statement.Transact statement, Outcome outcome, boolean terminal) {
    if (!(outcome instanceof TransactionResult result)) {
      return OutcomeText.of(outcome, statement.request().isWrite(), terminal);
    }
    List<Transaction.Clause> ran = ran(statement, result);
    if (statement.verb() == Verb.TXN) {
      StringBuilder text = new StringBuilder(result.succeeded() ? "THEN" : "ELSE");
      for (int i = 0; i < ran.size(); i++) {
        Transaction.Clause clause = ran.get(i);
        text.append("\n  " + clause.kind() + " " + ValueText.shown(clause.key(), terminal) + ": ");
        text.append(words(clause.kind(), result.get(i), terminal));
      }
      return result.succeeded()
          ? new OutcomeText("OK", text.toString(), Style.PLAIN, Result.FINE)
          : new OutcomeText("ELSE", text.toString(), Style.PLAIN, Result.NO);
    }
    if (!result.succeeded() && statement.verb() == Verb.CAS) {
      return OutcomeText.of(new Outcome.CasFailed(), true, terminal);
    }
    if (!result.succeeded()) {
      String text = "(not deleted: the key does not have the expected value)";
      return new OutcomeText("ELSE", text, Style.DIM, Result.NO);
    }
    String text = words(ran.getFirst().kind(), result.get(0), terminal);
    return result.get(0).found() || statement.verb() == Verb.GETSET
        ? new OutcomeText("OK", text, Style.PLAIN, Result.FINE)
        : OutcomeText.of(new Outcome.NotFound(), false, terminal);
  }

  private static List<Transaction.Clause> ran(
      Statement.Transact statement, TransactionResult result) {
    int branch = result.succeeded() ? Clauses.THEN : Clauses.ELSE;
    return statement.clauses().stream().filter(clause -> clause.section() == branch).toList();
  }

  private static String words(ClauseKind kind, OperationResult result, boolean terminal) {
    byte[] value = result.value();
    if (value != null) {
      return ValueText.shown(value, terminal);
    }
    if (!result.found()) {
      return "(not found)";
    }
    if (kind == ClauseKind.GRANT || kind == ClauseKind.LOCK) {
      return Long.toString(result.version());
    }
    if (kind == ClauseKind.TTL) {
      return result.number() < 0 ? "(no expiry)" : BigDecimal.valueOf(result.number(), 3) + " s";
    }
    return hasNumber(kind) ? Long.toString(result.number()) : "OK";
  }

  private static boolean hasNumber(ClauseKind kind) {
    return kind == ClauseKind.INCR || kind == ClauseKind.APPEND || kind == ClauseKind.TTL;
  }

  /** As one line of JSON. */
  static String json(Statement.Transact statement, Outcome outcome, long tookNanos) {
    Facts details = OutcomeText.details(outcome);
    if (outcome instanceof TransactionResult result) {
      List<Transaction.Clause> ran = ran(statement, result);
      var results = IntStream.range(0, ran.size()).mapToObj(i -> facts(ran.get(i), result.get(i)));
      details.add("results", results.toList());
    }
    Facts request = OutcomeText.command(statement.verb());
    return of(statement, outcome, false).json(request, details, tookNanos);
  }

  private static Facts facts(Transaction.Clause clause, OperationResult result) {
    Facts json = new Facts().add("operation", clause.kind().name());
    json.add("key", clause.key());
    json.add("found", result.found());
    byte[] value = result.value();
    if (value != null) {
      json.add("value", value);
    }
    if (result.found() && hasNumber(clause.kind())) {
      json.add("number", result.number());
    }
    if (result.version() > 0) {
      boolean isTicket = clause.kind() == ClauseKind.LOCK || clause.kind() == ClauseKind.RENEW_LOCK;
      json.add(isTicket ? "token" : "version", result.version());
    }
    return json;
  }
}
