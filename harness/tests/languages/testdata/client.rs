//! The client of languages_test.py, which says what it does.
mod cleave_client;

use cleave_client::{Client, Error, Fail, Op, serve};
use serde_json::{Value, json};
use std::{fs, io, path::Path, thread};

struct Numbered(usize);

impl Client for Numbered {
    fn invoke(&mut self, op: &Op) -> Result<Value, Error> {
        match (op.f.as_str(), op.key.as_str()) {
            ("read", _) => {
                println!("noise");
                Ok(json!(self.0))
            }
            ("txn", key) => Ok(json!([key, op.value])),
            ("cas", "empty") => Err(Box::new(Fail {
                observed: Some(Value::Null),
                ..Fail::new("mismatch")
            })),
            ("cas", _) => Ok(json!(false)),
            (_, "fail") => Err(Fail::new("conflict").into()),
            (_, "definite") => Err(Box::new(Fail {
                reconnect: true,
                ..Fail::new("abort")
            })),
            (_, "other") => Err("other".into()),
            (_, "reset") => Err(io::Error::from(io::ErrorKind::ConnectionReset).into()),
            (_, "typo") => panic!("typo"),
            (_, "hang") => loop {
                thread::park();
            },
            _ => Ok(Value::Null),
        }
    }

    fn served_by(&self) -> Option<String> {
        Some("n2".into())
    }
}

fn main() {
    serve(|| {
        let all = fs::read_to_string("connections").unwrap_or_default() + ".";
        fs::write("connections", &all)?;
        if Path::new("refuse").exists() {
            return Err("refused".into());
        }
        while Path::new("stall").exists() {
            thread::park();
        }
        while Path::new("slow").exists() {
            thread::sleep(std::time::Duration::from_millis(10));
        }
        Ok(Numbered(all.len()))
    });
}
