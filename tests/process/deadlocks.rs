// SPDX-License-Identifier: GPL-3.0-or-later
//
// A worker that waits for a third job, or for a mutex that it holds. With `cycle`, two threads
// deadlock while the main thread keeps running.
//   deadlocks idle|again|cycle
use std::sync::{Condvar, Mutex};
use std::{env, thread, time::Duration};

static JOBS: Mutex<u32> = Mutex::new(0);
static ADDED: Condvar = Condvar::new();

static LOCKS: [Mutex<()>; 2] = [Mutex::new(()), Mutex::new(())];

fn take_both(first: usize) {
    let _first = LOCKS[first].lock();
    thread::sleep(Duration::from_millis(10));
    let _second = LOCKS[1 - first].lock();
}

fn main() {
    if env::args().any(|word| word == "cycle") {
        thread::spawn(|| take_both(0));
        thread::spawn(|| take_both(1));
        thread::sleep(Duration::from_secs(60));
    }
    let worker = thread::spawn(|| {
        let wanted = if env::args().any(|word| word == "idle") { 3 } else { 2 };
        let _jobs = ADDED.wait_while(JOBS.lock().unwrap(), |jobs| *jobs < wanted);
        let _again = JOBS.lock();
    });
    for _ in 0..2 {
        thread::sleep(Duration::from_millis(10));
        *JOBS.lock().unwrap() += 1;
        ADDED.notify_one();
    }
    worker.join().unwrap();
}
