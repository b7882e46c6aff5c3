//! The `countersign review` subcommands.

mod confirm;
mod verdict;

pub use verdict::{Args as VerdictArgs, run as decide};

use crate::Streams;
use clap::Subcommand;
use governance::request::Verdict;
use std::io;

/// The arguments of `review`.
#[derive(clap::Args)]
pub struct Args {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    #[command(about = t!(help.review_approve_about))]
    Approve(verdict::Args),
    #[command(about = t!(help.review_reject_about))]
    Reject(verdict::Args),
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    match &args.command {
        // Scripts can run these on a terminal, and expect no other question.
        Command::Approve(args) => verdict::run(Verdict::Approve, &args.asking_only_with_reason(), streams),
        Command::Reject(args) => verdict::run(Verdict::Reject, &args.without_question(), streams),
    }
}
