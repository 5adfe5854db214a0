// SPDX-License-Identifier: Apache-2.0
// Fails in a thread, and lives on.
fn commit() {
    assert_eq!(vec![std::process::id()], [], "orders are lost");
}

fn main() {
    std::thread::spawn(commit);
    std::thread::sleep(std::time::Duration::from_secs(99));
}
