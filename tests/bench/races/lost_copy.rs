// SPDX-License-Identifier: GPL-3.0-or-later
//
// Readers share an immutable table, and a writer publishes a changed copy. The race: two writers
// copy the same table, and the second one's copy lacks the first one's write.
mod server;
use server::{Engine, Table};
use std::sync::{Arc, Mutex, RwLock};

struct Store {
    current: RwLock<Arc<Table>>,
    writer: Option<Mutex<()>>,
}

impl Store {
    fn snapshot(&self) -> Arc<Table> {
        self.current.read().unwrap().clone()
    }
}

impl Engine for Store {
    fn new(values: Table, is_repaired: bool) -> Self {
        Store { current: RwLock::new(Arc::new(values)), writer: is_repaired.then(Mutex::default) }
    }

    fn set(&self, key: u64, value: u64) {
        let _guard = self.writer.as_ref().map(|writer| writer.lock().unwrap());
        let mut copy = Table::clone(&self.snapshot());
        copy.insert(key, value);
        *self.current.write().unwrap() = Arc::new(copy);
    }

    fn get(&self, key: u64) -> Option<u64> {
        self.snapshot().get(&key).copied()
    }
}

fn main() {
    server::run::<Store>()
}
