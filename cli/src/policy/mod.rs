//! The `countersign policy` subcommands.

mod actions;
mod apply;
mod coverage;
mod export;
mod list;
mod plan;
mod sources;
mod test;

use crate::Streams;
use crate::log_writer::LogWriter;
use clap::Subcommand;
use std::io;

/// The arguments of `policy`.
#[derive(clap::Args)]
pub struct Args {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    #[command(about = t!(help.policy_test_about))]
    Test(test::Args),
    #[command(about = t!(help.policy_list_about))]
    List(list::Args),
    #[command(about = t!(help.policy_actions_about))]
    Actions(actions::Args),
    #[command(about = t!(help.policy_coverage_about))]
    Coverage(coverage::Args),
    #[command(about = t!(help.policy_export_about))]
    Export(export::Args),
    #[command(about = t!(help.policy_plan_about))]
    Plan(plan::Args),
    #[command(about = t!(help.policy_apply_about))]
    Apply(apply::Args),
}

pub fn run(args: Args, streams: &mut Streams) -> io::Result<u8> {
    // Errors and warnings quote names from files and from the server.
    let err = &mut LogWriter::new(streams.err);
    let streams = &mut Streams { out: streams.out, err, flags: streams.flags.clone(), ..*streams };
    match args.command {
        Command::Test(args) => test::run(&args, streams),
        Command::List(args) => list::run(&args, streams),
        Command::Actions(args) => actions::run(&args, streams),
        Command::Coverage(args) => coverage::run(&args, streams),
        Command::Export(args) => export::run(&args, streams),
        Command::Plan(args) => plan::run(&args, streams),
        Command::Apply(args) => apply::run(&args, streams),
    }
}
