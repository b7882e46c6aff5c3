//! `countersign policy actions`: lists the actions that policies can cover.

use crate::client::{Client, ServerArgs};
use crate::log_writer::LogWriter;
use crate::output::{BOLD, DIM, OutputFormat, write_json};
use crate::{Streams, exit, value_or_status};
use governance::wire::actions::ActionView;
use std::io::{self, Write};

/// The arguments of `policy actions`.
#[derive(clap::Args)]
#[command(after_help = t!(help.policy_actions_notes))]
pub struct Args {
    #[arg(help = t!(help.policy_actions_archived))]
    #[arg(long)]
    archived: bool,
    #[arg(help = t!(help.output))]
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
    #[command(flatten)]
    server: ServerArgs,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let result = Client::new(&args.server).and_then(|client| client.list::<ActionView>("/actions", &[]));
    let mut actions = match value_or_status(result, streams)? {
        Ok(actions) => actions,
        Err(status) => return Ok(status),
    };
    actions.retain(|action| action.archived == args.archived);
    match args.output {
        OutputFormat::Json => write_json(streams.out, &actions)?,
        OutputFormat::Human if actions.is_empty() => writeln!(streams.out, "{}", t!(policies.no_actions))?,
        OutputFormat::Human => print_actions(&actions, &mut LogWriter::new(streams.out))?,
    }
    Ok(exit::SUCCESS)
}

fn print_actions(actions: &[ActionView], out: &mut dyn Write) -> io::Result<()> {
    let widest = actions.iter().map(|action| action.key.key().len()).max().unwrap_or_default();
    for ActionView { key, name, risk, targets, .. } in actions {
        let key = format!("{:widest$}", key.key());
        let targets = targets.iter().map(|target| target.into_str()).collect::<Vec<_>>().join(", ");
        writeln!(
            out,
            "{BOLD}{key}{BOLD:#}  {name} {DIM}{}{DIM:#}",
            t!(policies.action_details, risk = risk.into_str(), targets)
        )?;
    }
    Ok(())
}
