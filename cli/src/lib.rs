//! The `countersign` command, with one module per subcommand.
//!
//! Commands write to the streams that the caller passes in, so tests can run them in process. The binary passes stdout
//! and stderr, which show colours only on a terminal.

#[macro_use(t)]
extern crate words;

words::track!();

mod audit;
mod break_glass;
mod browser;
mod ci;
mod client;
mod cluster;
mod completions;
mod credentials;
mod download;
mod duration;
mod exit;
mod help;
mod inbox;
mod input;
mod log_writer;
mod login;
mod man;
mod output;
mod period;
mod policy;
mod progress;
mod project;
mod request;
mod request_args;
mod review;
mod run;
mod schedule;
mod status;
mod table;
mod target_filter;

use anstream::{AutoStream, ColorChoice};
use clap::builder::Resettable;
use clap::error::ErrorKind;
use clap::{CommandFactory, Parser, Subcommand};
use client::{CliFailure, Flags};
use governance::request::Verdict;
use std::ffi::OsString;
use std::io::{self, IsTerminal, Write};

#[derive(Parser)]
#[command(about = t!(help.about))]
#[command(name = "countersign", version, long_version = long_version(), arg_required_else_help = true)]
struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    #[command(about = t!(help.run_about))]
    Run(Box<run::Args>),
    #[command(about = t!(help.status_about))]
    Status(status::Args),
    #[command(about = t!(help.review_approve_about))]
    Approve(review::VerdictArgs),
    #[command(about = t!(help.review_reject_about))]
    Reject(review::VerdictArgs),
    #[command(about = t!(help.request_about))]
    Request(request::Args),
    #[command(about = t!(help.review_about))]
    Review(review::Args),
    #[command(about = t!(help.inbox_about))]
    Inbox(inbox::Args),
    #[command(about = t!(help.break_glass_about))]
    BreakGlass(break_glass::Args),
    #[command(about = t!(help.policy_about))]
    Policy(policy::Args),
    #[command(about = t!(help.project_about))]
    Project(project::Args),
    #[command(about = t!(help.schedule_about))]
    Schedule(schedule::Args),
    #[command(about = t!(help.cluster_about))]
    Cluster(cluster::Args),
    #[command(about = t!(help.audit_about))]
    Audit(audit::Args),
    #[command(about = t!(help.login_about))]
    Login(login::LoginArgs),
    #[command(about = t!(help.logout_about))]
    Logout(login::LogoutArgs),
    #[command(about = t!(help.completions_about))]
    Completions(completions::Args),
    #[command(about = t!(help.man_about))]
    Man(man::Args),
}

/// A command's output streams: `out` for results, `err` for errors and progress.
struct Streams<'a> {
    out: &'a mut dyn Write,
    err: &'a mut dyn Write,
    /// Whether `err` is an interactive terminal that supports cursor movement.
    is_terminal: bool,
    /// Whether `out` is a terminal. What goes to a pipe has a stable form, because programs read it.
    has_reader: bool,
    flags: Flags,
}

/// Runs a command line non-interactively and returns the exit status. `args` starts with the program name.
pub fn run(
    args: impl IntoIterator<Item = impl Into<OsString> + Clone>,
    out: &mut dyn Write,
    err: &mut dyn Write,
) -> u8 {
    run_with_streams(args, Streams { out, err, is_terminal: false, has_reader: false, flags: Flags::default() })
}

/// Runs this process's command line, on its standard streams.
pub fn run_process() -> u8 {
    let mut out = AutoStream::auto(io::stdout());
    let mut err = AutoStream::auto(io::stderr());
    // The status line needs cursor movement codes, which the stream strips whenever it strips colours.
    let is_terminal = err.current_choice() != ColorChoice::Never && io::stderr().is_terminal();
    let has_reader = io::stdout().is_terminal();
    let streams = Streams { out: &mut out, err: &mut err, is_terminal, has_reader, flags: Flags::default() };
    run_with_streams(std::env::args_os(), streams)
}

fn run_with_streams(args: impl IntoIterator<Item = impl Into<OsString> + Clone>, mut streams: Streams) -> u8 {
    let parsed = parse_args(args).and_then(|matches| {
        streams.flags = Flags::new(&Cli::command(), &matches);
        <Cli as clap::FromArgMatches>::from_arg_matches(&matches).map_err(|error| error.format(&mut command()))
    });
    let result = match parsed {
        Ok(Cli { command }) => dispatch(command, &mut streams),
        Err(error) => print_clap_error(&error, &mut streams),
    };
    result.unwrap_or_else(|error| {
        // The reader can close the pipe early, as `head` does. Don't report that.
        if error.kind() != io::ErrorKind::BrokenPipe {
            // If stderr fails too, the error can't be reported anywhere.
            let _ = writeln!(streams.err, "countersign: {error}");
        }
        exit::USAGE_OR_IO
    })
}

/// Parses the arguments. If a required one is missing, parses again without environment variables. Otherwise clap's
/// usage line would list options that are set in the environment as required.
fn parse_args(args: impl IntoIterator<Item = impl Into<OsString> + Clone>) -> Result<clap::ArgMatches, clap::Error> {
    let args: Vec<OsString> = args.into_iter().map(Into::into).collect();
    command().try_get_matches_from(&args).map_err(|error| match error.kind() {
        ErrorKind::MissingRequiredArgument => {
            without_env_vars(command()).try_get_matches_from(&args).err().unwrap_or(error)
        }
        _ => error,
    })
}

fn without_env_vars(command: clap::Command) -> clap::Command {
    command.mut_args(|arg| arg.env(Resettable::Reset)).mut_subcommands(without_env_vars)
}

fn dispatch(command: Command, streams: &mut Streams) -> io::Result<u8> {
    match command {
        Command::Run(args) => run::run(&args, streams),
        Command::Status(args) => status::run(&args, streams),
        Command::Approve(args) => review::decide(Verdict::Approve, &args, streams),
        Command::Reject(args) => review::decide(Verdict::Reject, &args, streams),
        Command::Request(args) => request::run(&args, streams),
        Command::Review(args) => review::run(&args, streams),
        Command::Inbox(args) => inbox::run(&args, streams),
        Command::BreakGlass(args) => break_glass::run(&args, streams),
        Command::Policy(args) => policy::run(args, streams),
        Command::Project(args) => project::run(&args, streams),
        Command::Schedule(args) => schedule::run(&args, streams),
        Command::Cluster(args) => cluster::run(&args, streams),
        Command::Audit(args) => audit::run(&args, streams),
        Command::Login(args) => login::login(&args, streams),
        Command::Logout(args) => login::logout(&args, streams),
        Command::Completions(args) => completions::run(&args, streams),
        Command::Man(args) => man::run(&args, streams),
    }
}

/// Returns the text for `--version`. `-V` prints only the version number.
fn long_version() -> String {
    t!(common.version, version = env!("CARGO_PKG_VERSION"), edition = governance::timing::zone::edition())
}

/// Builds the clap command that is used for parsing, help and completions.
#[doc(hidden)]
pub fn command() -> clap::Command {
    help::shorten(Cli::command().after_help(format!("{}\n\n{}", t!(help.notes), exit::HELP_TABLE)))
}

/// Returns the value, or prints the failure and returns its exit status.
fn value_or_status<T>(result: Result<T, CliFailure>, streams: &mut Streams) -> io::Result<Result<T, u8>> {
    match result {
        Ok(value) => Ok(Ok(value)),
        Err(failure) => failure.print(&streams.flags, streams.err).map(Err),
    }
}

/// Prints a clap error and returns the exit status. Help and version text go to stdout and count as success.
fn print_clap_error(error: &clap::Error, streams: &mut Streams) -> io::Result<u8> {
    let text = error.render().ansi().to_string();
    if matches!(error.kind(), ErrorKind::DisplayHelp | ErrorKind::DisplayVersion) {
        streams.out.write_all(text.as_bytes())?;
        return Ok(exit::SUCCESS);
    }
    streams.err.write_all(text.as_bytes())?;
    Ok(exit::USAGE_OR_IO)
}
