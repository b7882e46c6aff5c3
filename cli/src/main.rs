//! Entry point of the `countersign` binary.

use anstream::{AutoStream, ColorChoice};
use std::io::{self, IsTerminal};
use std::process::ExitCode;

fn main() -> ExitCode {
    let (mut out, mut err) = (AutoStream::auto(io::stdout()), AutoStream::auto(io::stderr()));
    // The status line needs cursor movement codes, which the stream strips whenever it strips colours.
    let is_interactive = err.current_choice() != ColorChoice::Never && io::stderr().is_terminal();
    let run = if is_interactive { cli::run_on_terminal } else { cli::run };
    ExitCode::from(run(std::env::args_os(), &mut out, &mut err))
}
