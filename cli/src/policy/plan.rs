//! `countersign policy plan FILE…`: shows the changes that applying policy files would make.

mod human;

pub use human::{tell, warn};

use super::sources::Sources;
use crate::client::{Client, Failure, Server};
use crate::output::{Output, json};
use crate::{Streams, exit};
use governance::policy_file::Plan;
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
    #[arg(long, value_enum, default_value_t, value_name = "FORMAT")]
    output: Output,
    #[command(flatten)]
    server: Server,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let Some(sources) = Sources::read(&args.files, streams.err)? else { return Ok(exit::UNREADABLE) };
    let got = Client::new(&args.server).and_then(|client| of(&sources, &client));
    let plan = match sources.value_or_status(got, streams)? {
        Err(status) => return Ok(status),
        Ok(plan) => plan,
    };
    match args.output {
        Output::Human => {
            tell(&plan, streams.out)?;
            warn(&plan, streams.err)?;
        }
        Output::Json => json(streams.out, &plan)?,
    }
    Ok(if args.exit_code && !plan.changes.is_empty() { exit::WOULD_CHANGE } else { exit::DONE })
}

pub fn of(sources: &Sources, client: &Client) -> Result<Plan, Failure> {
    client.insist("/policy-set/plan", None, &sources.together)
}
