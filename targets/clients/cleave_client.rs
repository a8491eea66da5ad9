//! The loop of a client for Cleave, with its deadlines, reconnections and outcomes.
//!
//! See docs/your-own-client.md. No operation is ever retried. It needs the crate serde_json.
#![allow(dead_code)] // A client uses only a part of this module.

use serde_json::{Value, json};
use std::fs::File;
use std::io::{self, BufRead, ErrorKind, Write};
use std::os::unix::io::FromRawFd;
use std::os::unix::process::CommandExt;
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::time::{Duration, Instant};
use std::{env, fmt, process, thread};

/// Cleave replaces a client that answers late, so the answer must leave before the time is over.
const SHARE_OF_TIMEOUT: f64 = 0.85;

/// The first connection gets all of this time. A later one gets a multiple of what the last one
/// took, so that an attempt which a fault has stalled does not keep a quick driver away for long.
const MOST_TIME_TO_CONNECT: Duration = Duration::from_secs(30);
const CONNECT_MARGIN: u32 = 3;

pub struct Op {
    /// The function, such as "write".
    pub f: String,
    /// Empty if the data type has no keys. A number comes as its digits.
    pub key: String,
    pub value: Value,
    pub deadline: Instant,
}

/// With `?` any error becomes an `Error`, after which nobody knows whether the operation happened.
pub type Error = Box<dyn std::error::Error>;

/// The error of an operation that did not happen, and never will.
#[derive(Debug, Default)]
pub struct Fail {
    /// Such as "mismatch" or "temporarily-unavailable".
    pub code: String,
    pub text: String,
    /// The value that a cas found.
    pub observed: Option<Value>,
    pub reconnect: bool,
}

impl Fail {
    pub fn new(code: &str) -> Fail {
        Fail {
            code: code.into(),
            ..Fail::default()
        }
    }
}

impl fmt::Display for Fail {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        write!(out, "{}: {}", self.code, self.text)
    }
}

impl std::error::Error for Fail {}

/// One connection. It stays on one thread, so an async driver can use its runtime's `block_on`.
pub trait Client {
    /// Returns the value of an `ok`, or false from a cas that found another value. A panic ends
    /// the program, so that Cleave does not blame the store for a mistake in the client.
    fn invoke(&mut self, op: &Op) -> Result<Value, Error>;

    /// The node, if the client has chosen it itself.
    fn served_by(&self) -> Option<String> {
        None
    }
}

/// A response without its id, and whether to connect again.
type Outcome = (Value, bool);

fn outcome_of(error: Error, sent: bool) -> Outcome {
    if let Some(fail) = error.downcast_ref::<Fail>() {
        let mut response = json!({"type": "fail", "error": fail.code, "text": fail.text});
        if let Some(observed) = &fail.observed {
            response["observed"] = observed.clone();
        }
        return (response, fail.reconnect || !sent);
    }
    use ErrorKind::*;
    let (kind, code) = match error.downcast_ref::<io::Error>().map(io::Error::kind) {
        _ if !sent => ("fail", "unreachable"),
        Some(TimedOut | WouldBlock) => ("info", "timeout"),
        Some(ConnectionReset | BrokenPipe | UnexpectedEof) => ("info", "connection-closed"),
        _ => ("info", "crash"),
    };
    let text = error.to_string();
    let response = json!({"type": kind, "error": code, "text": text, "reusable": sent});
    (response, true)
}

fn invoke(client: &mut impl Client, op: &Op) -> Outcome {
    let mut outcome = match client.invoke(op) {
        Ok(Value::Bool(false)) if op.f == "cas" => outcome_of(Fail::new("mismatch").into(), true),
        Ok(value) => (json!({"type": "ok", "value": value}), false),
        Err(error) => outcome_of(error, true),
    };
    if let Some(host) = client.served_by() {
        outcome.0["host"] = host.into();
    }
    outcome
}

/// The thread of one connection. Its first outcome is that of connecting, with the seconds that
/// this took in place of a response.
struct Connection {
    ops: Sender<Op>,
    outcomes: Receiver<Outcome>,
    /// Until when it may connect, which may outlast several operations. None once it has.
    connects_until: Option<Instant>,
}

impl Connection {
    fn open<C: Client>(
        connect: impl Fn() -> Result<C, Error> + Send + 'static,
        until: Instant,
    ) -> Connection {
        let ((ops, inbox), (outbox, outcomes)) = (channel(), channel());
        thread::spawn(move || {
            let began = Instant::now();
            let mut client = match connect() {
                Ok(client) => client,
                Err(error) => return outbox.send(outcome_of(error, false)),
            };
            outbox.send((json!(began.elapsed().as_secs_f64()), false))?;
            inbox
                .iter()
                .try_for_each(|op| outbox.send(invoke(&mut client, &op)))
        });
        Connection {
            ops,
            outcomes,
            connects_until: Some(until),
        }
    }

    /// Returns nothing if the thread is still at work at the deadline.
    fn wait(&self, deadline: Instant) -> Option<Outcome> {
        let left = deadline.saturating_duration_since(Instant::now());
        match self.outcomes.recv_timeout(left) {
            Ok(outcome) => Some(outcome),
            Err(RecvTimeoutError::Timeout) => None,
            Err(RecvTimeoutError::Disconnected) => process::exit(1), // The client has panicked.
        }
    }
}

/// Returns standard output. What anybody prints from now on goes to standard error.
fn reserve_output() -> File {
    unsafe extern "C" {
        fn dup(fd: i32) -> i32;
        fn dup2(from: i32, to: i32) -> i32;
    }
    // SAFETY: dup returns a new descriptor, which nothing else owns.
    unsafe {
        let output = dup(1);
        assert!(output >= 0 && dup2(2, 1) == 1, "cannot reserve the output");
        File::from_raw_fd(output)
    }
}

/// Answers requests until the input ends.
pub fn serve<C: Client>(connect: impl Fn() -> Result<C, Error> + Clone + Send + 'static) {
    let mut responses = reserve_output();
    let mut kept = None;
    let mut patience = MOST_TIME_TO_CONNECT;
    for line in io::stdin().lock().lines() {
        let request: Value = serde_json::from_str(&line.unwrap()).unwrap();
        let seconds = request["timeout_ms"].as_f64().unwrap() / 1000.0 * SHARE_OF_TIMEOUT;
        let deadline = Instant::now() + Duration::from_secs_f64(seconds);
        let text = |field: &str| match &request[field] {
            Value::Null => String::new(),
            Value::String(text) => text.clone(),
            other => other.to_string(),
        };
        let op = Op {
            f: text("f"),
            key: text("key"),
            value: request["value"].clone(),
            deadline,
        };
        let until = deadline.max(Instant::now() + patience);
        let mut connection = kept
            .take()
            .unwrap_or_else(|| Connection::open(connect.clone(), until));
        let mut outcome = None;
        if let Some(until) = connection.connects_until {
            outcome = connection.wait(deadline.min(until));
            if let Some((took, false)) = &outcome {
                let took = Duration::from_secs_f64(took.as_f64().unwrap());
                patience = MOST_TIME_TO_CONNECT.min(CONNECT_MARGIN * took);
                connection.connects_until = None;
            }
        }
        let sent = connection.connects_until.is_none();
        if sent {
            connection.ops.send(op).unwrap();
            outcome = connection.wait(deadline);
        }
        let may_connect = matches!(connection.connects_until, Some(end) if Instant::now() < end);
        let (goes_on, stuck) = (outcome.is_none() && may_connect, outcome.is_none());
        let late = || outcome_of(io::Error::from(ErrorKind::TimedOut).into(), sent);
        let (mut response, reconnect) = outcome.unwrap_or_else(late);
        kept = (goes_on || !reconnect).then(|| connection);
        response["id"] = request["id"].clone();
        let line = format!("{}\n", response);
        responses.write_all(line.as_bytes()).unwrap();
        if stuck && !goes_on {
            // Only a new start of the program ends the thread and closes its connection.
            let mut again = process::Command::new("/proc/self/exe");
            again.args(env::args().skip(1)).stdout(responses);
            panic!("{}", again.exec());
        }
    }
}
