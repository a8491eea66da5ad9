//! client IP PORT: client.py in Rust. It replaces src/main.rs of `cleave init --language rust`.
mod cleave_client;

use cleave_client::{Client, Error, Fail, Op, serve};
use serde_json::{Value, json};
use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;

struct Node(BufReader<TcpStream>);

impl Client for Node {
    fn invoke(&mut self, op: &Op) -> Result<Value, Error> {
        let request = json!({"f": op.f, "key": op.key, "value": op.value}).to_string() + "\n";
        self.0.get_mut().write_all(request.as_bytes())?;
        let mut line = String::new();
        self.0.read_line(&mut line)?;
        let reply: Value = serde_json::from_str(&line)?;
        match (reply["type"].as_str(), reply["error"].as_str()) {
            (Some("ok"), _) => Ok(reply["value"].clone()),
            (Some("fail"), Some(code)) => Err(Box::new(Fail {
                observed: reply.get("observed").cloned(),
                ..Fail::new(code)
            })),
            _ => Err(line.into()),
        }
    }
}

fn main() {
    serve(|| {
        let words: Vec<String> = std::env::args().collect();
        let node = TcpStream::connect((words[1].as_str(), words[2].parse()?))?;
        Ok(Node(BufReader::new(node)))
    });
}
