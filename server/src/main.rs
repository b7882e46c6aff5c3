//! `server`: see `server --help`.

use std::process::ExitCode;
use std::thread;
use std::time::Duration;

use clap::Parser;
use server::commands;
use server::config::Cli;

/// Pages make many small allocations. With the system's allocator, they take a fifth of the CPU time.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// How often freed memory goes back to the system. Returning it at once would make calls a fifth slower.
const RELEASE_INTERVAL: Duration = Duration::from_secs(1);

#[tokio::main]
async fn main() -> ExitCode {
    thread::spawn(release_freed_memory);
    match commands::run(Cli::parse()).await {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{error}");
            ExitCode::FAILURE
        }
    }
}

/// The allocator returns memory only while it's busy, so a quiet server would keep its peak.
fn release_freed_memory() {
    loop {
        thread::sleep(RELEASE_INTERVAL);
        mimalloc::collect(true);
    }
}
