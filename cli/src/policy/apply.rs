//! `countersign policy apply FILE…`: updates policies and bindings to match policy files.

use super::plan;
use super::sources::PolicySources;
use crate::client::{CliFailure, Client, ServerArgs};
use crate::log_writer::LogWriter;
use crate::output::{BOLD, DIM, GREEN, OutputFormat, YELLOW, write_json};
use crate::{Streams, ci, exit, value_or_status};
use governance::Digest;
use governance::authoring::policy_file::Plan;
use governance::wire::policies::ChangeOutcome;
use serde::Serialize;
use std::io;

/// The arguments of `policy apply`.
#[derive(clap::Args)]
#[command(after_help = t!(help.policy_apply_notes))]
pub struct Args {
    #[arg(help = t!(help.policy_files))]
    #[arg(required = true, value_name = "FILE")]
    files: Vec<String>,
    #[arg(help = t!(help.reason))]
    #[arg(long, default_value = "", hide_default_value = true, allow_hyphen_values = true, value_name = "TEXT")]
    reason: String,
    #[arg(help = t!(help.policy_apply_prune))]
    #[arg(long)]
    prune: bool,
    #[arg(help = t!(help.policy_apply_base))]
    #[arg(long, value_name = "DIGEST")]
    base: Option<Digest>,
    #[arg(help = t!(help.policy_apply_confirm))]
    #[arg(long, value_name = "DIGEST")]
    confirm: Option<Digest>,
    #[arg(help = t!(help.new_request_triggered_by))]
    #[arg(long, env = "COUNTERSIGN_TRIGGERED_BY", value_name = "WHO")]
    triggered_by: Option<String>,
    #[arg(help = t!(help.output))]
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
    #[command(flatten)]
    server: ServerArgs,
}

/// The JSON output: the plan, and the result of applying it.
#[derive(Serialize)]
struct ApplyResult {
    plan: Plan,
    /// Whether the changes were applied or need approval.
    #[serde(flatten)]
    outcome: ChangeOutcome,
    /// The URL of the request, if the changes need approval.
    #[serde(skip_serializing_if = "Option::is_none")]
    url: Option<String>,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let Some(sources) = PolicySources::read(&args.files, streams.err)? else { return Ok(exit::USAGE_OR_IO) };
    let client = match value_or_status(Client::new(&args.server), streams)? {
        Ok(client) => client,
        Err(status) => return Ok(status),
    };
    let plan = match sources.value_or_status(plan::fetch_plan(&sources, &client), streams)? {
        Ok(plan) => plan,
        Err(status) => return Ok(status),
    };
    if args.output == OutputFormat::Human {
        plan::print_plan(&plan, &mut LogWriter::new(streams.out))?;
        plan::print_warnings(&plan, streams.err)?;
    }
    let outcome = match sources.value_or_status(apply_plan(args, &sources, &plan, &client), streams)? {
        Ok(outcome) => outcome,
        Err(status) => return Ok(status),
    };
    let pending = match &outcome {
        ChangeOutcome::Done { .. } => None,
        ChangeOutcome::Pending { request, number } => {
            Some((client.page_url(&format!("/approvals/{request}")), *number))
        }
    };
    let status = if pending.is_some() { exit::PENDING } else { exit::SUCCESS };
    match (args.output, pending) {
        (OutputFormat::Json, pending) => {
            write_json(streams.out, &ApplyResult { plan, outcome, url: pending.map(|(url, _)| url) })?
        }
        (OutputFormat::Human, Some((url, number))) => {
            writeln!(
                streams.out,
                "{YELLOW}{}{YELLOW:#}: {BOLD}{url}{BOLD:#}",
                t!(common.waiting_for_approval, number)
            )?;
            writeln!(streams.out, "{DIM}{}{DIM:#}", t!(policies.pending))?;
        }
        (OutputFormat::Human, None) if plan.changes.is_empty() => {}
        (OutputFormat::Human, None) => writeln!(streams.out, "{GREEN}{}{GREEN:#}", t!(policies.applied))?,
    }
    Ok(status)
}

/// Applies the files. Sends the digest of the state that was planned against, so that only the planned changes apply.
fn apply_plan(args: &Args, sources: &PolicySources, plan: &Plan, client: &Client) -> Result<ChangeOutcome, CliFailure> {
    let base = args.base.unwrap_or(plan.base).to_string();
    let prune = args.prune.to_string();
    let confirm = args.confirm.map(|confirm| confirm.to_string());
    let mut query = vec![("prune", prune.as_str()), ("base", base.as_str()), ("reason", args.reason.as_str())];
    query.extend(confirm.as_deref().map(|confirm| ("confirm", confirm)));

    // An ID token names its starter itself.
    let from_job = || client.has_token().then(|| ci::rerun_by().or_else(ci::started_by)).flatten();
    let starter = args.triggered_by.clone().filter(|who| !who.trim().is_empty()).or_else(from_job);
    query.extend(starter.as_deref().map(|starter| ("triggeredBy", starter)));
    client.put("/policy-set", &query, &sources.merged)
}
