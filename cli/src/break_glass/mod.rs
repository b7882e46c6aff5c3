//! The `countersign break-glass` subcommands.

mod add;
mod current_member;
mod human;
mod let_through;
mod record;
mod revoke;
mod start;
mod status;
mod targets;
mod tokens;

use crate::{Streams, exit};
use clap::Subcommand;
use std::io;

/// The arguments of `break-glass`.
#[derive(clap::Args)]
pub struct Args {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    #[command(about = t!(help.break_glass_start_about))]
    Start(start::Args),
    #[command(about = t!(help.break_glass_use_about))]
    Use(let_through::Args),
    #[command(about = t!(help.break_glass_add_about))]
    Add(add::Args),
    #[command(about = t!(help.break_glass_record_about))]
    Record(record::Args),
    #[command(about = t!(help.break_glass_revoke_about))]
    End(revoke::Args),
    #[command(about = t!(help.break_glass_status_about))]
    List(status::Args),
    // Other names for `end` and `list`.
    #[command(about = t!(help.break_glass_revoke_about), hide = true)]
    Revoke(revoke::Args),
    #[command(about = t!(help.break_glass_status_about), hide = true)]
    Status(status::Args),
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let status = run_command(&args.command, streams)?;
    if status == exit::UNREACHABLE && matches!(args.command, Command::Start(_) | Command::Add(_) | Command::Use(_)) {
        writeln!(streams.err, "{}", t!(run.outage_hint))?;
    }
    Ok(status)
}

fn run_command(command: &Command, streams: &mut Streams) -> io::Result<u8> {
    match command {
        Command::Start(args) => start::run(args, streams),
        Command::Add(args) => add::run(args, streams),
        Command::Record(args) => record::run(args, streams),
        Command::Use(args) => let_through::run(args, streams),
        Command::End(args) | Command::Revoke(args) => revoke::run(args, streams),
        Command::List(args) | Command::Status(args) => status::run(args, streams),
    }
}
