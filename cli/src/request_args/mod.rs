//! The arguments that describe a new request, for `run` and `request open`.

mod bound;
mod inputs;
mod payload;

pub use inputs::{RecheckResult, RequestInputs};
pub use payload::PayloadInput;

use crate::ci::{self, CiJob};
use crate::client::{CliFailure, Client, present_params};
use crate::duration::parse_duration;
use clap::builder::{OsStringValueParser, PossibleValue, TypedValueParser};
use governance::payloads::payload::BoundInputs;
use governance::timing::options::NEXT_WINDOW;
use governance::timing::superseding::is_plan;
use governance::wire::requests::{OpenBody, RequestView, TargetBody};
use governance::{Action, Executor};
use reader::read_changes;
use std::ffi::OsStr;
use std::time::Duration;

#[derive(Clone, clap::Args)]
#[command(next_help_heading = t!(help.new_request_heading))]
pub struct RequestArgs {
    #[arg(help = t!(help.new_request_action))]
    #[arg(long, value_name = "ACTION", value_parser = ActionParser, hide_possible_values = true)]
    action: Action,
    #[arg(help = t!(help.new_request_access))]
    #[arg(long, value_parser = parse_duration, value_name = "TIME", conflicts_with = "payload")]
    pub(crate) access: Option<Duration>,
    #[arg(help = t!(help.new_request_allow))]
    #[arg(long, value_name = "ACTIONS", value_parser = ActionParser, value_delimiter = ',', requires = "access", hide_possible_values = true)]
    allow: Vec<Action>,
    #[arg(help = t!(help.new_request_project))]
    #[arg(long, value_name = "PROJECT")]
    project: Option<String>,
    #[arg(help = t!(help.new_request_environment))]
    #[arg(long, value_name = "ENVIRONMENT")]
    environment: Option<String>,
    #[arg(help = t!(help.new_request_cluster))]
    #[arg(long, value_name = "CLUSTER")]
    cluster: Option<String>,
    #[arg(help = t!(help.reason))]
    #[arg(long, default_value = "", hide_default_value = true, allow_hyphen_values = true, value_name = "TEXT", value_parser = lossy_string_parser())]
    reason: String,
    #[arg(help = t!(help.new_request_payload))]
    #[arg(long, value_name = "FILE")]
    pub(crate) payload: Option<String>,
    #[arg(help = t!(help.new_request_media_type))]
    #[arg(long, value_name = "TYPE", requires = "payload")]
    media_type: Option<String>,
    #[arg(help = t!(help.new_request_before))]
    #[arg(long, value_name = "FILE", requires = "payload")]
    pub(crate) before: Option<String>,
    #[arg(help = t!(help.new_request_bind))]
    #[arg(long, value_name = "PATH")]
    bind: Vec<String>,
    #[arg(help = t!(help.new_request_not_before))]
    #[arg(long, value_name = "TIME")]
    not_before: Option<String>,
    #[arg(help = t!(help.new_request_not_after))]
    #[arg(long, value_name = "TIME")]
    not_after: Option<String>,
    #[arg(help = t!(help.new_request_artifact))]
    #[arg(long, value_name = "NAME")]
    artifact: Option<String>,
    #[arg(help = t!(help.new_request_ticket))]
    #[arg(long, value_name = "TICKET")]
    ticket: Option<String>,
    #[arg(help = t!(help.new_request_idempotency_key))]
    #[arg(long, value_name = "KEY")]
    idempotency_key: Option<String>,
    #[arg(help = t!(help.new_request_triggered_by))]
    #[arg(long, env = "COUNTERSIGN_TRIGGERED_BY", value_name = "WHO")]
    triggered_by: Option<String>,
    #[arg(skip)]
    merge_queue_author: Option<String>,
    #[arg(skip)]
    leg: Option<String>,
    /// The leg, if the request is a plan.
    #[arg(skip)]
    stack: Option<String>,
    #[arg(skip)]
    pub(crate) commit_author: Option<String>,
    /// The commit of the job, if it deploys.
    #[arg(skip)]
    pub(crate) deployed_commit: Option<String>,
    /// Whether the job works on another commit than its ID token names.
    #[arg(skip)]
    pub(crate) has_other_commit: bool,
    /// The audiences of `run --credential`, which are part of the payload of access.
    #[arg(skip)]
    pub(crate) audiences: Vec<String>,
}

impl RequestArgs {
    /// Takes from the job what no flag gives.
    pub(crate) fn complete_from(&mut self, job: &CiJob) {
        if !self.has_idempotency_key() {
            let [project, environment, cluster] =
                [&self.project, &self.environment, &self.cluster].map(|name| name.as_deref().unwrap_or_default());
            self.idempotency_key = Some(job.key(&[self.action.key(), project, environment, cluster]));
        }
        if self.reason.is_empty() {
            self.reason = job.reason();
        }
        self.artifact.get_or_insert_with(|| job.commit.clone());
        self.not_before.get_or_insert_with(|| NEXT_WINDOW.to_owned());
        self.merge_queue_author = job.merge_queue_author();
        self.leg = job.leg_header();
        self.stack = job.stack_header();
        self.commit_author = job.author_header();
        self.has_other_commit = job.has_other_commit;
        if self.action == Action::ReleaseDeploy && !job.has_other_commit {
            self.deployed_commit = Some(job.commit.clone());
        }
    }

    /// On an unknown system, flags must say what the job would.
    pub(crate) fn complete_without_job(&mut self, leg: &str) -> Result<(), CliFailure> {
        if !self.has_idempotency_key() {
            return Err(CliFailure::InvalidInput(t!(run.unknown_ci).to_owned()));
        }
        self.not_before.get_or_insert_with(|| NEXT_WINDOW.to_owned());
        self.stack = (!leg.is_empty()).then(|| ci::fit_into_header(leg));
        Ok(())
    }

    /// Returns the value for the header `Countersign-Leg`.
    pub(crate) fn leg(&self, inputs: &RequestInputs) -> Option<String> {
        let format = || Some(read_changes(&inputs.payload.body.clone()?.check().ok()?).format);
        if self.stack != self.leg && is_plan(self.action, format()) { self.stack.clone() } else { self.leg.clone() }
    }

    /// Returns whether the caller or Countersign runs the action after approval.
    pub fn executor(&self) -> Executor {
        self.action.executor()
    }

    /// Whether this asks for a person's access with credentials.
    pub fn is_role(&self) -> bool {
        self.access.is_some() && !self.audiences.is_empty()
    }

    /// Returns the filters of a list for the target and all below it.
    pub fn target_filters(&self) -> impl Iterator<Item = (&'static str, &str)> {
        present_params([("project", &self.project), ("environment", &self.environment), ("cluster", &self.cluster)])
    }

    /// Whether a request that [`Self::target_filters`] found is for this action and for the target itself.
    pub fn is_same_kind(&self, request: &RequestView) -> bool {
        let target = &request.target;
        let has_environment = self.environment.is_some();
        request.action == self.action
            && target.environment.is_some() == has_environment
            && (has_environment || target.project.is_some() == self.project.is_some())
            && (has_environment || target.cluster.is_some() == self.cluster.is_some())
    }

    /// Whether the flags give no other reason or ticket than the request has.
    pub fn adds_nothing_to(&self, request: &RequestView) -> bool {
        let has_reason = ["", request.reason.as_str()].contains(&self.reason.trim());
        let has_ticket = |ticket: &str| request.tickets.iter().any(|known| known.reference == ticket.trim());
        has_reason && self.ticket.as_deref().is_none_or(|tickets| tickets.split(',').all(has_ticket))
    }

    pub fn action_key(&self) -> &str {
        self.action.key()
    }

    /// Reads the payload and the bound files. `command` is the command line to bind, or empty.
    pub fn read_inputs(&self, command: Vec<String>) -> Result<RequestInputs, CliFailure> {
        // Read the payload first, because a command that pipes it in can still be writing the bound files.
        let payload = match self.access {
            Some(length) => {
                PayloadInput::for_access(self.allow.iter().copied().chain([self.action]), length, &self.audiences)?
            }
            None => PayloadInput::read(self.payload.as_deref(), self.media_type.as_deref(), self.before.as_deref())?,
        };
        let files = self.bind.iter().map(|path| bound::digest_path(path)).collect::<Result<_, _>>()?;
        Ok(RequestInputs { payload, bound: BoundInputs { files, command }, compares_command: false })
    }

    /// Builds the body for `POST /requests`.
    pub fn body(&self, inputs: &RequestInputs, client: &Client) -> OpenBody {
        let explicit_trigger =
            self.triggered_by.as_deref().map(str::trim).filter(|who| !who.is_empty()).map(str::to_owned);
        let author = self.merge_queue_author.clone();
        // An ID token names its starter, and its exchange names who ran the job again.
        let starter = if client.has_token() { ci::rerun_by().or(author).or_else(ci::started_by) } else { author };
        let mut bound = inputs.bound.clone();
        let command = if inputs.compares_command { Vec::new() } else { std::mem::take(&mut bound.command) };
        OpenBody {
            action: self.action.key().to_owned(),
            target: TargetBody {
                project: self.project.clone(),
                environment: self.environment.clone(),
                cluster: self.cluster.clone(),
            },
            reason: self.reason.clone(),
            payload: inputs.payload.body.clone(),
            bound,
            command,
            resubmission_of: None,
            not_before: self.not_before.clone(),
            not_after: self.not_after.clone(),
            artifact: self.artifact.clone(),
            ticket: self.ticket.clone(),
            triggered_by: explicit_trigger.or(starter),
            commits: None,
        }
    }

    /// Returns the `--idempotency-key`, or a new random key.
    pub fn idempotency_key(&self) -> String {
        let given = self.idempotency_key.as_deref().map(str::trim).filter(|key| !key.is_empty());
        given.map_or_else(random_idempotency_key, str::to_owned)
    }

    pub fn has_idempotency_key(&self) -> bool {
        self.idempotency_key.as_deref().is_some_and(|key| !key.trim().is_empty())
    }
}

/// Accepts any action key, because only the server knows the custom actions. Offers the built-in ones for shell
/// completion.
#[derive(Clone)]
pub struct ActionParser;

impl TypedValueParser for ActionParser {
    type Value = Action;

    fn parse_ref(
        &self,
        command: &clap::Command,
        argument: Option<&clap::Arg>,
        value: &OsStr,
    ) -> Result<Action, clap::Error> {
        TypedValueParser::parse_ref(&str::parse::<Action>, command, argument, value)
    }

    fn possible_values(&self) -> Option<Box<dyn Iterator<Item = PossibleValue> + '_>> {
        Some(Box::new(Action::BUILT_IN.into_iter().map(|action| PossibleValue::new(action.to_string()))))
    }
}

/// Accepts text that isn't valid UTF-8, such as old commit messages.
fn lossy_string_parser() -> impl TypedValueParser<Value = String> {
    OsStringValueParser::new().map(|text| text.to_string_lossy().into_owned())
}

pub fn random_idempotency_key() -> String {
    format!("countersign-{:032x}", rand::random::<u128>())
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::Parser;
    use std::os::unix::ffi::OsStrExt;

    #[derive(Parser)]
    struct TestCommand {
        #[command(flatten)]
        request: RequestArgs,
    }

    #[test]
    fn latin_1_text_is_accepted_as_a_reason() {
        let reason = OsStr::from_bytes(b"gr\xf6\xdfer");
        let args =
            ["countersign", "--action", "release.deploy", "--reason"].map(OsStr::new).into_iter().chain([reason]);
        assert_eq!(TestCommand::parse_from(args).request.reason, "gr\u{fffd}\u{fffd}er");
    }
}
