//! The `countersign audit` subcommands.

mod export;
mod verify;

use crate::Streams;
use clap::Subcommand;
use std::io;

/// The arguments of `audit`.
#[derive(clap::Args)]
pub struct Args {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    #[command(about = t!(help.audit_export_about))]
    Export(Box<export::Args>),
    #[command(about = t!(help.audit_verify_about))]
    Verify(verify::Args),
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    match &args.command {
        Command::Export(args) => export::run(args, streams),
        Command::Verify(args) => verify::run(args, streams),
    }
}
