//! `countersign policy list`: lists the policies by name.

use crate::client::{Client, ServerArgs};
use crate::log_writer::LogWriter;
use crate::output::{BOLD, DIM, OutputFormat, RED, write_json};
use crate::{Streams, exit, value_or_status};
use governance::wire::policies::PolicyView;
use std::io::{self, Write};

/// The arguments of `policy list`.
#[derive(clap::Args)]
#[command(after_help = t!(help.policy_list_notes))]
pub struct Args {
    #[arg(help = t!(help.policy_list_archived))]
    #[arg(long)]
    archived: bool,
    #[arg(help = t!(help.output))]
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
    #[command(flatten)]
    server: ServerArgs,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let archived = args.archived.to_string();
    let query = [("archived", archived.as_str())];
    let result = Client::new(&args.server).and_then(|client| client.list::<PolicyView>("/approval-policies", &query));
    match value_or_status(result, streams)? {
        Err(status) => return Ok(status),
        Ok(policies) if args.output == OutputFormat::Json => write_json(streams.out, &policies)?,
        Ok(policies) if policies.is_empty() => writeln!(streams.out, "{}", t!(policies.no_policies))?,
        Ok(policies) => {
            policies.iter().try_for_each(|policy| print_policy(policy, &mut LogWriter::new(streams.out)))?
        }
    }
    Ok(exit::SUCCESS)
}

fn print_policy(policy: &PolicyView, out: &mut dyn Write) -> io::Result<()> {
    let PolicyView { body, version, quorum_description, conditions_description, bindings, infeasible, in_vain, .. } =
        policy;
    writeln!(out, "{}", t!(policies.heading, BOLD, policy = body.name, DIM, scope = body.scope, version))?;
    writeln!(out, "  {quorum_description}; {conditions_description}")?;
    for requirement in &policy.requirement_descriptions {
        writeln!(out, "  {requirement}")?;
    }
    let targets: Vec<&str> = bindings.iter().map(|binding| binding.name.as_str()).collect();
    match targets.len() {
        0 => writeln!(out, "  {DIM}{}{DIM:#}", t!(policies.not_in_use))?,
        1..=5 => writeln!(out, "  {DIM}{}{DIM:#}", t!(policies.bound_to, targets = targets.join(", ")))?,
        many => writeln!(out, "  {DIM}{}{DIM:#}", t!(policies.bound_to_many, count = many))?,
    }
    for reason in infeasible {
        writeln!(out, "  {RED}{}{RED:#}: {reason}", t!(common.no_one_can_approve))?;
    }
    for sentence in in_vain {
        writeln!(out, "  {RED}{sentence}{RED:#}")?;
    }
    Ok(())
}
