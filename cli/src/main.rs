//! Entry point of the `countersign` binary.

use std::process::ExitCode;

fn main() -> ExitCode {
    ExitCode::from(cli::run_process())
}
