// SPDX-License-Identifier: GPL-3.0-or-later
//
// Every eighth write moves the entries of a write-back cache to the main table. The race: an entry
// is evicted although it was written again after its value was copied.
mod server;
use server::{Engine, Table};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::Mutex;

const WRITE_BACK_AFTER: u64 = 8;

#[derive(Default)]
struct Store {
    cache: Mutex<Table>,
    main: Mutex<Table>,
    cleaner: Mutex<()>,
    writes: AtomicU64,
    is_repaired: bool,
}

impl Store {
    fn write_back(&self) {
        let Ok(_guard) = self.cleaner.try_lock() else { return };
        let dirty = self.cache.lock().unwrap().clone();
        for (key, value) in dirty {
            self.main.lock().unwrap().insert(key, value);
            let mut cache = self.cache.lock().unwrap();
            if !self.is_repaired || cache[&key] == value {
                cache.remove(&key);
            }
        }
    }
}

impl Engine for Store {
    fn new(values: Table, is_repaired: bool) -> Self {
        Store { main: Mutex::new(values), is_repaired, ..Default::default() }
    }

    fn set(&self, key: u64, value: u64) {
        self.cache.lock().unwrap().insert(key, value);
        if self.writes.fetch_add(1, Ordering::Relaxed) % WRITE_BACK_AFTER == 0 {
            self.write_back();
        }
    }

    fn get(&self, key: u64) -> Option<u64> {
        let cached = self.cache.lock().unwrap().get(&key).copied();
        cached.or_else(|| self.main.lock().unwrap().get(&key).copied())
    }
}

fn main() {
    server::run::<Store>()
}
