// SPDX-License-Identifier: GPL-3.0-or-later
//
// Every tenth write moves one key to the other shard. The race: a request looks up its shard and
// then locks it, but does not check that the key is still there.
mod server;
use server::{Engine, Table};
use std::sync::atomic::{AtomicU64, Ordering::SeqCst};
use std::sync::{Mutex, MutexGuard};

const MOVE_AFTER: u64 = 10;

struct Store {
    shards: [Mutex<Table>; 2],
    placement: AtomicU64, // bit N has the shard of key N
    writes: AtomicU64,
    is_repaired: bool,
}

impl Store {
    fn shard_of(&self, key: u64) -> usize {
        (self.placement.load(SeqCst) >> key & 1) as usize
    }

    fn lock_shard(&self, key: u64) -> MutexGuard<'_, Table> {
        loop {
            let index = self.shard_of(key);
            let shard = self.shards[index].lock().unwrap();
            if !self.is_repaired || self.shard_of(key) == index {
                return shard;
            }
        }
    }

    fn move_key(&self, key: u64) {
        let mut shards = [self.shards[0].lock().unwrap(), self.shards[1].lock().unwrap()];
        let from = self.shard_of(key);
        if let Some(value) = shards[from].remove(&key) {
            shards[1 - from].insert(key, value);
        }
        self.placement.fetch_xor(1 << key, SeqCst);
    }
}

impl Engine for Store {
    fn new(values: Table, is_repaired: bool) -> Self {
        let shards = [Mutex::new(values), Mutex::default()];
        Store { shards, placement: 0.into(), writes: 0.into(), is_repaired }
    }

    fn set(&self, key: u64, value: u64) {
        self.lock_shard(key).insert(key, value);
        if self.writes.fetch_add(1, SeqCst) % MOVE_AFTER == 0 {
            self.move_key(key);
        }
    }

    fn get(&self, key: u64) -> Option<u64> {
        self.lock_shard(key).get(&key).copied()
    }
}

fn main() {
    server::run::<Store>()
}
