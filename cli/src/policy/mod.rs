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
use crate::encoding::Encoding;
use clap::Subcommand;
use std::io::{self, Read};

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

/// Reads a text file, or stdin for `-`.
pub(crate) fn read_text(file: &str) -> io::Result<String> {
    decode_text(&read_bytes(file)?)
}

/// Reads a file, or standard input for `-`.
pub(crate) fn read_bytes(file: &str) -> io::Result<Vec<u8>> {
    if file != "-" {
        return std::fs::read(file);
    }
    let mut bytes = Vec::new();
    io::stdin().lock().read_to_end(&mut bytes)?;
    Ok(bytes)
}

fn decode_text(bytes: &[u8]) -> io::Result<String> {
    match crate::encoding::decode(bytes) {
        Some((text, Encoding::Utf8)) => Ok(text),
        Some((text, _)) => Ok(text.replacen('\u{feff}', "", 1)),
        None => Err(io::Error::new(io::ErrorKind::InvalidData, t!(common.not_utf8))),
    }
}

fn display_name(file: &str) -> String {
    if file == "-" { t!(common.standard_input).to_owned() } else { file.to_owned() }
}
