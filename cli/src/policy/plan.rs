//! `countersign policy plan FILE…`: shows the changes that applying policy files would make.

mod human;

pub use human::{print_plan, print_warnings};

use super::sources::PolicySources;
use crate::client::{CliFailure, Client, ServerArgs};
use crate::log_writer::LogWriter;
use crate::output::{OutputFormat, write_json};
use crate::{Streams, exit};
use governance::authoring::policy_file::Plan;
use std::io;

/// The arguments of `policy plan`.
#[derive(clap::Args)]
#[command(after_help = t!(help.policy_plan_notes))]
pub struct Args {
    #[arg(help = t!(help.policy_files))]
    #[arg(required = true, value_name = "FILE")]
    files: Vec<String>,
    #[arg(help = t!(help.policy_plan_exit_code))]
    #[arg(long)]
    exit_code: bool,
    #[arg(help = t!(help.output))]
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
    #[command(flatten)]
    server: ServerArgs,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let Some(sources) = PolicySources::read(&args.files, streams.err)? else { return Ok(exit::USAGE_OR_IO) };
    let result = Client::new(&args.server).and_then(|client| fetch_plan(&sources, &client));
    let plan = match sources.value_or_status(result, streams)? {
        Err(status) => return Ok(status),
        Ok(plan) => plan,
    };
    match args.output {
        OutputFormat::Human => {
            print_plan(&plan, &mut LogWriter::new(streams.out))?;
            print_warnings(&plan, streams.err)?;
        }
        OutputFormat::Json => write_json(streams.out, &plan)?,
    }
    Ok(if args.exit_code && !plan.changes.is_empty() { exit::WOULD_CHANGE } else { exit::SUCCESS })
}

pub fn fetch_plan(sources: &PolicySources, client: &Client) -> Result<Plan, CliFailure> {
    client.post_retrying_conflicts("/policy-set/plan", None, &sources.merged)
}
