//! `countersign policy test FILE…`: runs the test cases that administrators write for their policies. Uses the same
//! evaluation code as the server.

mod human;
mod results;

use crate::Streams;
use crate::input::{MAX_POLICY_FILE_BYTES, read_text};
use crate::output::{OutputFormat, write_json};
use results::{FileResult, PolicyTestResults};
use std::io;

/// The arguments of `policy test`.
#[derive(clap::Args)]
#[command(after_help = t!(help.policy_test_notes))]
pub struct Args {
    #[arg(help = t!(help.policy_test_files))]
    #[arg(required = true, value_name = "FILE")]
    files: Vec<String>,
    #[arg(help = t!(help.output))]
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
}

/// Runs every case in every file, prints the results and returns the exit status.
pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let texts = Vec::from_iter(args.files.iter().map(|file| read_text(file, MAX_POLICY_FILE_BYTES)));
    let readable = Vec::from_iter(texts.iter().flatten().map(String::as_str));
    let mut outcomes = governance::authoring::cases::run_files(&readable).into_iter();
    let files = args.files.iter().zip(&texts).filter_map(|(file, text)| match text {
        Ok(_) => Some(FileResult::new(file, outcomes.next()?)),
        Err(error) => Some(FileResult::unreadable(file, error.to_string())),
    });
    let results = PolicyTestResults::from_files(files.collect());
    match args.output {
        OutputFormat::Human => human::print(&results, streams)?,
        OutputFormat::Json => write_json(streams.out, &results)?,
    }
    Ok(results.exit_status())
}
