//! How the dialogues spell arguments and outcomes.

use apexkv::{Error, OperationResult, Result, Scan, Stamped, Transaction, TransactionResult, WatchEvent, WatchRequest};
use std::str::FromStr;
use std::time::Duration;

pub fn number<T: FromStr>(word: &str) -> T {
    word.parse().unwrap_or_else(|_| panic!("'{word}' is not a number"))
}

pub fn millis(word: &str) -> Duration {
    Duration::from_millis(number(word))
}

pub fn bytes(word: &str) -> Vec<u8> {
    let mut parts = word.split('%');
    let mut bytes = parts.next().unwrap_or_default().as_bytes().to_vec();
    for part in parts {
        bytes.push(u8::from_str_radix(&part[..2], 16).expect("two digits"));
        bytes.extend(&part.as_bytes()[2..]);
    }
    bytes
}

pub fn transaction(clauses: &[&str]) -> Transaction {
    clauses.iter().fold(Transaction::new(), |so_far, clause| match Vec::from_iter(clause.split(','))[..] {
        ["absent", key] => so_far.if_absent(bytes(key)),
        ["present", key] => so_far.if_present(bytes(key)),
        ["value", key, value] => so_far.if_value(bytes(key), bytes(value)),
        ["version", key, version] => so_far.if_version(bytes(key), number(version)),
        ["get", key] => so_far.get(bytes(key)),
        ["put", key, value] => so_far.put(bytes(key), bytes(value)),
        ["del", key] => so_far.delete(bytes(key)),
        ["incr", key, delta] => so_far.increment(bytes(key), number(delta)),
        ["append", key, value] => so_far.append(bytes(key), bytes(value)),
        ["else"] => so_far.otherwise(),
        _ => panic!("'{clause}' is not a clause"),
    })
}

fn option<'a>(options: &[&'a str], name: &str) -> Option<&'a str> {
    options.iter().find_map(|option| option.strip_prefix(name)?.strip_prefix('='))
}

pub fn scan(options: &[&str]) -> Scan {
    let key = |name| bytes(option(options, name).unwrap_or_default());
    let limit = option(options, "limit").map_or(usize::MAX, number);
    let scan = Scan::prefix(key("prefix")).from(key("from")).to(key("to")).limit(limit);
    if options.contains(&"backwards") {
        scan.backwards()
    } else {
        scan
    }
}

pub fn watch_request(key: &str, options: &[&str]) -> WatchRequest {
    let request = if options.contains(&"prefix") { WatchRequest::prefix } else { WatchRequest::key };
    options.iter().fold(request(bytes(key)), |request, option| match option.split_once('=') {
        Some(("after", version)) => request.after(number(version)),
        Some(("position", text)) => request.after_position(text.parse().expect("a position")),
        Some(("window", bytes)) => request.with_window(number(bytes)),
        _ if *option == "previous" => request.with_previous(),
        _ => request,
    })
}

pub fn encoded(bytes: &[u8]) -> String {
    let encode = |&byte: &u8| match byte {
        b'0'..=b'9' | b'a'..=b'z' | b'A'..=b'Z' => char::from(byte).to_string(),
        _ => format!("%{byte:02X}"),
    };
    bytes.iter().map(encode).collect()
}

pub fn either(is_first: bool, first: &str, second: &str) -> String {
    (if is_first { first } else { second }).into()
}

pub fn value(value: Option<Vec<u8>>) -> String {
    value.map_or("NOT_FOUND".into(), |value| format!("VALUE {}", encoded(&value)))
}

pub fn stamped(Stamped { stamp, sloppy, value }: Stamped) -> String {
    let value = value.as_deref().map_or("-".into(), encoded);
    format!("STAMPED {} {} {} {value}", stamp.time, stamp.origin, either(sloppy, "SLOPPY", "QUORUM"))
}

pub fn results(done: &TransactionResult) -> String {
    done.results.iter().fold(either(done.succeeded, "THEN", "ELSE"), |line, result| {
        let OperationResult { found, version, created, number, value } = result;
        let value = encoded(value.as_deref().unwrap_or_default());
        line + &either(*found, &format!(" {version},{created},{number},{value}"), " -")
    })
}

pub fn event(event: WatchEvent) -> String {
    let kind = format!("{:?}", event.kind).to_uppercase();
    let value = either(kind == "PUT", &encoded(&event.value), "-");
    let previous = event.previous.as_deref().map_or("-".into(), encoded);
    format!("{kind} {} {value} {} {previous}", encoded(&event.key), event.version)
}

pub fn said(outcome: Result<String>) -> String {
    outcome.unwrap_or_else(|error| match error {
        Error::Failed(_) => format!("FAILED {}", error.word()),
        Error::Unknown(_) => format!("UNKNOWN {}", error.word()),
        Error::Fenced(_) => format!("FENCED {}", error.word()),
        Error::HistoryGone { floor, .. } => format!("HISTORY_GONE {floor}"),
        _ => error.to_string(),
    })
}
