//! `server`: see `server --help`.

use std::process::ExitCode;

use clap::Parser;
use server::commands;
use server::config::Cli;

/// Pages make many small allocations. With the system's allocator, they take a fifth of the CPU time.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

#[tokio::main]
async fn main() -> ExitCode {
    match commands::run(Cli::parse()).await {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{error}");
            ExitCode::FAILURE
        }
    }
}
