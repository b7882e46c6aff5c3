//! The entry point of the `server` binary.

use std::process::ExitCode;
use std::thread;
use std::time::Duration;

use server::{commands, variables};

/// Replaces the system allocator, with which the many small allocations of page rendering take a fifth of the CPU time.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// How often freed memory is returned to the OS. Returning it immediately would make requests a fifth slower.
const MEMORY_RELEASE_INTERVAL: Duration = Duration::from_secs(1);

fn main() -> ExitCode {
    thread::spawn(release_freed_memory);
    match commands::run_blocking(variables::parse_command_line()) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{error}");
            ExitCode::FAILURE
        }
    }
}

/// Returns freed memory to the OS. The allocator only does so while busy, so an idle server would stay at its peak.
fn release_freed_memory() {
    loop {
        thread::sleep(MEMORY_RELEASE_INTERVAL);
        mimalloc::collect(true);
    }
}
