//! client IP PORT: the operations of @NAME@. See docs/your-own-client.md.
mod cleave_client;

use cleave_client::{Client, Error, Fail, Op, serve};
use serde_json::{Value, json};
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::TcpStream;

struct Store(BufReader<TcpStream>);

/// Connect with your driver here, and switch its retries off.
fn connect() -> Result<Store, Error> {
    let words: Vec<String> = std::env::args().collect();
    let stream = TcpStream::connect((words[1].as_str(), words[2].parse()?))?;
    Ok(Store(BufReader::new(stream)))
}

impl Store {
    fn post(&mut self, key: &str, body: Value) -> Result<Value, Error> {
        let size = body.to_string().len();
        let request = format!("POST /{key} HTTP/1.1\r\nContent-Length: {size}\r\n\r\n{body}");
        self.0.get_mut().write_all(request.as_bytes())?;
        let mut reply = Vec::new();
        loop {
            let mut line = String::new();
            if self.0.read_line(&mut line)? == 0 {
                return Err(io::Error::from(io::ErrorKind::UnexpectedEof).into());
            } else if let Some(size) = line.strip_prefix("Content-Length:") {
                reply.resize(size.trim().parse()?, 0);
            } else if line == "\r\n" {
                self.0.read_exact(&mut reply)?;
                return Ok(serde_json::from_slice(&reply)?);
            }
        }
    }
}

impl Client for Store {
    fn invoke(&mut self, op: &Op) -> Result<Value, Error> {
        match op.f.as_str() {
            "read" => return self.post(&op.key, json!({})),
            "write" => drop(self.post(&op.key, json!({ "set": op.value }))?),
            "cas" => {
                let old = self.post(&op.key, json!({"if": op.value[0], "set": op.value[1]}))?;
                if old != op.value[0] {
                    let mut fail = Fail::new("mismatch");
                    fail.observed = Some(old);
                    return Err(fail.into());
                }
            }
            other => panic!("the client has no {other}"),
        }
        Ok(Value::Null)
    }
}

fn main() {
    serve(connect);
}
