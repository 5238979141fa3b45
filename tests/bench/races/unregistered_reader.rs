// SPDX-License-Identifier: GPL-3.0-or-later
//
// Each key has versions, and a write removes those that no registered reader needs. The race: a
// reader chooses its timestamp before it registers, so its version can be removed in between.
mod server;
use server::{Engine, Table};
use std::collections::BTreeMap;
use std::sync::Mutex;

#[derive(Default)]
struct State {
    now: u64,
    readers: Vec<u64>,              // their timestamps
    versions: BTreeMap<u64, Table>, // by key, then by timestamp
}

struct Store {
    state: Mutex<State>,
    is_repaired: bool,
}

impl Store {
    fn now(&self) -> u64 {
        self.state.lock().unwrap().now
    }

    fn begin(&self) -> u64 {
        let early = (!self.is_repaired).then(|| self.now());
        let mut state = self.state.lock().unwrap();
        let timestamp = early.unwrap_or(state.now);
        state.readers.push(timestamp);
        timestamp
    }
}

impl Engine for Store {
    fn new(values: Table, is_repaired: bool) -> Self {
        let versions = values.iter().map(|(&key, &value)| (key, [(0, value)].into())).collect();
        Store { state: Mutex::new(State { versions, ..Default::default() }), is_repaired }
    }

    fn set(&self, key: u64, value: u64) {
        let mut state = self.state.lock().unwrap();
        state.now += 1;
        let now = state.now;
        let oldest = state.readers.iter().copied().min().unwrap_or(now);
        let versions = state.versions.entry(key).or_default();
        versions.insert(now, value);
        if let Some((&needed, _)) = versions.range(..=oldest).next_back() {
            *versions = versions.split_off(&needed);
        }
    }

    fn get(&self, key: u64) -> Option<u64> {
        let timestamp = self.begin();
        let mut state = self.state.lock().unwrap();
        let own = state.readers.iter().position(|&reader| reader == timestamp).unwrap();
        state.readers.swap_remove(own);
        state.versions.get(&key)?.range(..=timestamp).next_back().map(|(_, &value)| value)
    }
}

fn main() {
    server::run::<Store>()
}
