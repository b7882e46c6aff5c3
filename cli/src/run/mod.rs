//! `countersign run … -- COMMAND`: runs COMMAND once its request is approved.
//!
//! A run has five steps, each in its own file: open, wait, claim, execute and report. A step returns the input for the
//! next one, or the exit status that ends the run.

mod argocd;
mod claim;
mod command;
mod credentials;
mod empty_plan;
mod execute;
mod interrupts;
mod on_interrupt;
mod open;
mod renewal;
mod report;
mod shown_command;
mod step_summary;
mod turn;
mod wait;

use crate::ci::CiJob;
use crate::client::{CliFailure, Client, Flags, Retrier, ServerArgs};
use crate::duration::parse_duration;
use crate::output::{OutputFormat, YELLOW, sanitize, write_json};
use crate::progress::ProgressWriter;
use crate::request_args::{RequestArgs, RequestInputs};
use crate::{Streams, exit, value_or_status};
use clap::{ArgGroup, ValueEnum};
use credentials::CredentialArg;
use governance::wire::executors::ExecutorRef;
use governance::wire::requests::{JobView, RequestWithContext};
use governance::{Executor, Violation};
use interrupts::{Interrupts, WaitResult};
use std::ffi::OsString;
use std::io;
use std::time::Duration;

/// The arguments of `run`.
#[derive(Clone, clap::Args)]
#[command(after_help = t!(help.run_notes))]
#[command(group(ArgGroup::new("key").args(["idempotency_key", "ci"]).multiple(true)))]
pub struct Args {
    #[arg(help = t!(help.run_command))]
    #[arg(last = true, required_unless_present_any = ["no_wait", "wait_only"], value_name = "COMMAND")]
    command: Vec<OsString>,
    #[arg(help = t!(help.run_ci))]
    #[arg(long, num_args = 0..=1, default_missing_value = "", value_name = "LEG")]
    ci: Option<String>,
    #[arg(help = t!(help.run_bind_command))]
    #[arg(long, requires = "command")]
    bind_command: bool,
    #[arg(help = t!(help.run_skip_empty_plan))]
    #[arg(long, requires = "payload", conflicts_with_all = ["argocd", "access"])]
    skip_empty_plan: bool,
    #[arg(help = t!(help.run_argocd))]
    #[arg(long, requires = "command", conflicts_with_all = ["payload", "before", "media_type", "access", "credential"])]
    argocd: bool,
    #[arg(help = t!(help.run_live))]
    #[arg(long, requires = "argocd", conflicts_with_all = ["payload", "access", "credential"])]
    live: bool,
    #[arg(help = t!(help.run_wait_healthy))]
    #[arg(long, value_parser = parse_duration, value_name = "TIME")]
    #[arg(requires = "argocd", conflicts_with_all = ["payload", "before", "media_type", "access", "credential"])]
    wait_healthy: Option<Duration>,
    #[arg(help = t!(help.run_credential))]
    #[arg(long, value_name = "VARIABLE=AUDIENCE")]
    credential: Vec<CredentialArg>,
    #[arg(help = t!(help.run_no_wait))]
    #[arg(long)]
    no_wait: bool,
    #[arg(help = t!(help.run_wait_only))]
    #[arg(long, conflicts_with = "no_wait", requires = "key")]
    wait_only: bool,
    #[arg(help = t!(help.run_ask_again))]
    #[arg(long, requires = "key")]
    ask_again: bool,
    #[arg(help = t!(help.run_timeout))]
    #[arg(long, value_parser = parse_duration, value_name = "TIME")]
    timeout: Option<Duration>,
    #[arg(help = t!(help.patience))]
    #[arg(long, value_parser = parse_duration, default_value = "5m", value_name = "TIME")]
    patience: Duration,
    #[arg(help = t!(help.run_allow_older))]
    #[arg(long)]
    allow_older: bool,
    #[arg(help = t!(help.run_on_interrupt))]
    #[arg(long, value_enum, value_name = "WHAT")]
    on_interrupt: Option<OnInterrupt>,
    #[arg(help = t!(help.run_output))]
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: OutputFormat,
    #[command(flatten)]
    request: RequestArgs,
    #[command(flatten)]
    server: ServerArgs,
    /// What `--ci` has noticed about the job.
    #[arg(skip)]
    warnings: Vec<String>,
}

impl Args {
    /// Applies `--ci` and `--argocd`, if they're given. Other flags win.
    fn completed(&self) -> Result<(Self, Option<argocd::Release>), CliFailure> {
        let mut args = self.clone();
        args.request.audiences = self.credential.iter().map(|credential| credential.audience.clone()).collect();
        if let Some(leg) = &self.ci {
            match CiJob::from_env(leg)? {
                Some(job) => {
                    args.request.complete_from(&job);
                    args.warnings = job.warnings;
                }
                None => args.request.complete_without_job(leg)?,
            }
            args.ask_again = true;
            args.on_interrupt.get_or_insert(OnInterrupt::Leave);
        }
        if !self.argocd {
            return Ok((args, None));
        }
        let release = argocd::Release::read(&self.command, self.live).map_err(CliFailure::InvalidInput)?;
        release.add_payload_to(&mut args.request);
        args.bind_command = true;
        Ok((args, Some(release)))
    }

    /// Chooses between two hints. Someone who re-runs a job can't change its flags.
    const fn hint(&self, usual: &'static str, for_ci: &'static str) -> &'static str {
        if self.ci.is_some() { for_ci } else { usual }
    }
}

/// Whether to cancel the request or leave it open when a signal interrupts the wait.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum OnInterrupt {
    #[value(help = t!(help.run_on_interrupt_cancel))]
    Cancel,
    #[value(help = t!(help.run_on_interrupt_leave))]
    Leave,
}

/// The state that the steps of a run share.
struct RunContext<'a> {
    args: &'a Args,
    flags: &'a Flags,
    client: Client,
    inputs: RequestInputs,
    release: Option<&'a argocd::Release>,
    /// The idempotency key, by which a later run finds the request.
    key: String,
    interrupts: Interrupts,
    progress: ProgressWriter<'a>,
    /// The latest known state of the request.
    request: Option<RequestWithContext>,
    /// Says whether the server re-runs this job. The answers to long polls leave that out.
    job: JobView,
    has_claimed: bool,
    /// The printed failures, for the job's summary.
    failure: Vec<u8>,
    /// Whether the last failure was an outage that outlasted `--patience`.
    is_server_down: bool,
}

pub fn run(args: &Args, streams: &mut Streams) -> io::Result<u8> {
    let (args, release) = &match value_or_status(args.completed(), streams)? {
        Ok(completed) => completed,
        Err(status) => return Ok(status),
    };
    let connect = || {
        if args.request.is_role() { Client::for_session(&args.server.connection) } else { Client::new(&args.server) }
    };
    let ready = validate_action(args).and_then(|()| Ok((connect()?, read_inputs(args)?)));
    let (client, inputs) = match value_or_status(ready, streams)? {
        Ok(ready) => ready,
        Err(status) => return Ok(status),
    };
    // With --wait-only, a later job runs COMMAND, perhaps on another machine.
    let program = args.command.first().filter(|_| !args.wait_only);
    if let Some((status, message)) = program.and_then(|program| command::check_executable(program).err()) {
        // Fail before anyone is asked to approve a command that can't start.
        writeln!(streams.err, "{message}")?;
        return Ok(status);
    }
    if let Some(warning) = inputs.payload.warning() {
        writeln!(streams.err, "{warning}")?;
    }
    for warning in &args.warnings {
        writeln!(streams.err, "{warning}")?;
    }
    let interrupts = Interrupts::listen(!args.credential.is_empty())?;
    // Some runners give a job a terminal, but their log shows only whole lines.
    let progress = ProgressWriter::new(&mut *streams.err, streams.is_terminal && args.ci.is_none());
    let mut run = RunContext {
        args,
        flags: &streams.flags,
        client,
        inputs,
        release: release.as_ref(),
        key: args.request.idempotency_key(),
        interrupts,
        progress,
        request: None,
        job: JobView::default(),
        has_claimed: false,
        failure: Vec::new(),
        is_server_down: false,
    };
    let status = run.run_steps().unwrap_or_else(|status| {
        if run.is_server_down {
            run.progress.log(t!(run.outage_hint));
        }
        status
    });
    let request = run.request.take();
    let failure = std::mem::take(&mut run.failure);
    let hint = if run.job.automatic_rerun { t!(run.rerun_hint) } else { t!(run.ci_retry_hint) };
    let has_claimed = run.has_claimed;
    drop(run);
    if args.ci.is_some() {
        step_summary::set_outcome(status, has_claimed);
        step_summary::append(request.as_ref(), status, &String::from_utf8_lossy(&failure), hint);
    }
    if let (OutputFormat::Json, Some(request)) = (args.output, request) {
        // Keep COMMAND's exit status even if stdout was closed.
        let _ = write_json(streams.out, &request);
    }
    Ok(status)
}

/// Rejects actions that Countersign runs itself, before a request is opened.
fn validate_action(args: &Args) -> Result<(), CliFailure> {
    if args.request.executor() == Executor::Countersign {
        return Err(CliFailure::InvalidInput(t!(run.runs_by_itself, action = args.request.action_key())));
    }
    Ok(())
}

fn read_inputs(args: &Args) -> Result<RequestInputs, CliFailure> {
    // Access is approved for a time, in which any command can use it.
    let is_covered = args.request.access.is_none() || args.bind_command;
    let command = shown_command::without_secrets(if is_covered { &args.command } else { &[] }, std::env::vars_os())?;
    let inputs = RequestInputs { compares_command: args.bind_command, ..args.request.read_inputs(command)? };
    if let Some(file) = inputs.payload.drained_pipe()
        && args
            .command
            .iter()
            .any(|argument| argument == file || argument.to_string_lossy().ends_with(&format!("={file}")))
    {
        return Err(CliFailure::InvalidInput(t!(requests.pipe_used_twice, file)));
    }
    Ok(inputs)
}

impl RunContext<'_> {
    fn run_steps(&mut self) -> Result<u8, u8> {
        if self.skip_empty_plan()? {
            return Ok(exit::SUCCESS);
        }
        self.check_credentials()?;
        self.open()?;
        // Check with --wait-only too, because a later run would try to execute the request.
        if (self.args.wait_only || !self.args.command.is_empty()) && self.warn_if_run_by_executor() {
            return Err(exit::RUN_BY_EXECUTOR);
        }
        if self.args.wait_only || self.args.command.is_empty() {
            self.wait()?;
            return if self.is_blocked() { Err(exit::REFUSED) } else { Ok(exit::SUCCESS) };
        }
        loop {
            self.wait()?;
            self.wait_for_turn()?;
            if let Some(claim) = self.claim()? {
                self.has_claimed = true;
                let result = self.execute(&claim.credentials);
                self.report(claim.claim_id, &result);
                return Ok(result.status);
            }
        }
    }

    /// Returns whether a claim would be refused now.
    fn is_blocked(&self) -> bool {
        let refuses = |violation: &Violation| !(self.args.allow_older && violation.is_newer_released());
        self.request.as_ref().is_some_and(|request| request.blocked_by.iter().any(refuses))
    }

    /// Returns whether a webhook executor runs the request, and prints a notice if so.
    fn warn_if_run_by_executor(&mut self) -> bool {
        let Some(request) = &self.request else { return false };
        let Some(ExecutorRef { of, host, .. }) = &request.executor else { return false };
        let (of, host, number) = (sanitize(of), sanitize(host), request.number);
        self.progress.log(&t!(run.executor_runs_it, YELLOW, owner = of, host, number));
        true
    }

    /// Returns a client that retries for the `--patience` duration, and a handle to observe or cancel its retries.
    fn retrying_client(&self) -> (Client, Retrier) {
        let retrier = Retrier::new(self.args.patience);
        (self.client.with_retrier(&retrier), retrier)
    }

    /// Makes calls that are safe to repeat and to abandon, while it shows `status`. Prints a failure.
    fn call_server<T: Send + 'static>(
        &mut self,
        status: &str,
        calls: impl FnOnce(Client) -> Result<T, CliFailure> + Send + 'static,
    ) -> Result<T, u8> {
        let (client, retrier) = self.retrying_client();
        let task = self.interrupts.spawn(move || calls(client));
        let draw = || self.progress.draw_status(&retrier.status_message().unwrap_or_else(|| status.to_owned()));
        match self.interrupts.wait(&task, None, draw) {
            WaitResult::Done(result) => result.map_err(|failure| self.print_failure(&failure)),
            WaitResult::Signal(signal) => Err(exit::from_signal(signal.number)),
            WaitResult::TimedOut => Err(exit::UNREACHABLE),
        }
    }

    /// Prints a failure and returns its exit status.
    fn print_failure(&mut self, failure: &CliFailure) -> u8 {
        self.is_server_down = matches!(failure, CliFailure::Unavailable { .. }) && !failure.is_rate_limited();
        // The exit status is the same even if printing fails.
        let _ = failure.print(self.flags, &mut self.failure);
        failure.print(self.flags, self.progress.err()).unwrap_or_else(|_| failure.exit_status())
    }
}
