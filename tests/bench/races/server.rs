// SPDX-License-Identifier: GPL-3.0-or-later
//
// The protocol of scenarios/servers/storage_client.py and the log, for the Rust servers of
// races.py. Each engine has one race, unless the server's argument is "repaired". A failed disk
// call ends the server.
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::Mutex;

const KEYS: usize = 32;
const THREADS: usize = 8;
const COMPACT_AFTER: u64 = 30; // writes, as the template advises

pub type Table = BTreeMap<u64, u64>;

/// A write is durable when `set` is called. Two writes of one key never run at once.
pub trait Engine: Sync {
    fn new(values: Table, is_repaired: bool) -> Self;
    fn set(&self, key: u64, value: u64);
    fn get(&self, key: u64) -> Option<u64>;
}

struct Log {
    file: File,
    values: Table,
    writes: u64,
}

fn require<T>(result: io::Result<T>) -> T {
    result.unwrap_or_else(|error| {
        eprintln!("{error}");
        std::process::exit(1)
    })
}

fn encode(key: u64, value: u64) -> String {
    let checksum = !value.wrapping_mul(0x9e3779b97f4a7c15).wrapping_add(key);
    format!("{key} {value} {checksum}\n")
}

fn numbers(line: &str) -> Vec<u64> {
    line.split_whitespace().filter_map(|word| word.parse().ok()).collect()
}

fn write_new_log(values: &Table) -> io::Result<File> {
    let text: String = values.iter().map(|(&key, &value)| encode(key, value)).collect();
    let mut file = File::create("log.new")?;
    file.write_all(text.as_bytes())?;
    file.sync_all()?;
    fs::rename("log.new", "log")?;
    File::open(".")?.sync_all()?;
    Ok(file)
}

impl Log {
    /// What it reads may be only in the page cache, so it writes a new log.
    fn recover() -> io::Result<Log> {
        let content = match fs::read("log") {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
            other => other?,
        };
        let mut values = Table::new();
        for line in String::from_utf8_lossy(&content).split_inclusive('\n') {
            match numbers(line)[..] {
                [key, value, _] if line == encode(key, value) => values.insert(key, value),
                _ => break,
            };
        }
        Ok(Log { file: write_new_log(&values)?, values, writes: 0 })
    }

    fn append(&mut self, key: u64, value: u64) {
        require(self.file.write_all(encode(key, value).as_bytes()));
        require(self.file.sync_all());
        self.values.insert(key, value);
        self.writes += 1;
        if self.writes % COMPACT_AFTER == 0 {
            self.file = require(write_new_log(&self.values));
        }
    }
}

struct Server<E> {
    engine: E,
    log: Mutex<Log>,
    key_locks: [Mutex<()>; KEYS],
}

impl<E: Engine> Server<E> {
    fn respond(&self, mut connection: &TcpStream) -> io::Result<()> {
        let mut request = String::new();
        BufReader::new(connection).read_line(&mut request)?;
        let response = match numbers(&request)[..] {
            [key, value] if request.ends_with('\n') => {
                let _guard = self.key_locks[key as usize % KEYS].lock().unwrap();
                self.log.lock().unwrap().append(key, value);
                self.engine.set(key, value);
                "OK\n".into()
            }
            [key] => self.engine.get(key).map_or("nil\n".into(), |value| format!("{value}\n")),
            _ => "ERR unknown request\n".into(),
        };
        connection.write_all(response.as_bytes())
    }
}

pub fn run<E: Engine>() {
    let is_repaired = std::env::args().any(|argument| argument == "repaired");
    let log = require(Log::recover());
    let engine = E::new(log.values.clone(), is_repaired);
    let server = Server { engine, log: Mutex::new(log), key_locks: Default::default() };
    let listener = require(TcpListener::bind("0.0.0.0:7000"));
    std::thread::scope(|scope| {
        for _ in 0..THREADS {
            scope.spawn(|| {
                for connection in listener.incoming().flatten() {
                    let _ = server.respond(&connection);
                }
            });
        }
    });
}
