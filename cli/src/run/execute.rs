//! Step 4 of `run`: runs COMMAND once.

use super::RunContext;
use super::command::CommandResult;
use super::credentials::TokenFiles;
use super::renewal::Renewal;
use crate::exit;
use crate::output::{OutputFormat, format_duration};
use crate::request_args::RecheckResult;
use governance::wire::credentials::Credential;
use rustix::process::{Pid, Signal, kill_process};
use signal_hook::consts::SIGCHLD;
use std::ffi::OsString;
use std::io::{self, Write};
use std::process::{Child, Command, Stdio};
use std::thread;
use std::time::Duration;

/// The interval for checking whether COMMAND has exited, in case its SIGCHLD was merged with another signal.
const EXIT_POLL_INTERVAL: Duration = Duration::from_secs(1);

impl RunContext<'_> {
    /// Runs COMMAND until it exits, and forwards signals to it.
    pub(super) fn execute(&mut self, credentials: &[Credential]) -> CommandResult {
        let Some((program, args)) = self.args.command.split_first() else {
            return CommandResult { status: 0, succeeded: true, detail: String::new() };
        };
        if let Some(detail) = self.changed_since_claim() {
            return CommandResult { status: exit::REFUSED, succeeded: false, detail };
        }
        let tokens = match self.write_tokens(credentials) {
            Ok(tokens) => tokens,
            Err(detail) => return CommandResult { status: exit::REFUSED, succeeded: false, detail },
        };
        if let Some(signal) = self.pending_signal() {
            return CommandResult::interrupted_before_start(signal);
        }
        self.progress.log(&t!(run.claimed, program = program.display()));
        if let Some(release) = self.release {
            let synced = self.sync(release).unwrap_or_else(|stopped| stopped);
            return self.wait_until_healthy(release, synced);
        }
        let renewal = self.start_renewal(tokens.as_ref());
        let ended =
            self.spawn(program, args, tokens.as_ref()).and_then(|child| self.wait_for_child(child, renewal.as_ref()));
        match ended {
            // A shell ends with the status of its last command, which says nothing about the access.
            Ok(status) if renewal.is_some() => {
                CommandResult { succeeded: true, ..CommandResult::from_exit_status(program, status) }
            }
            Ok(status) => CommandResult::from_exit_status(program, status),
            Err(error) => {
                let ended = CommandResult::from_spawn_error(program, &error);
                self.progress.log(&ended.detail);
                ended
            }
        }
    }

    /// Returns `None` unless the tokens are for a person's access.
    fn start_renewal(&mut self, tokens: Option<&TokenFiles>) -> Option<Renewal> {
        let folder = tokens?.folder.clone();
        let length = self.args.request.access?;
        self.progress.log(&t!(run.access_lasts, duration = format_duration(length)));
        Some(Renewal::start(self.client.clone(), self.request.as_ref()?.id, folder, length))
    }

    /// Reads the payload and bound files once more, because a claim can take minutes while the server is unavailable.
    /// Returns an error message if any changed or can't be read.
    fn changed_since_claim(&self) -> Option<String> {
        match self.inputs.recheck(self.request.as_ref()?.payload.digest) {
            Ok(RecheckResult { changed, .. }) if changed.is_empty() => None,
            Ok(RecheckResult { changed, .. }) => Some(t!(run.changed_after_claim, files = changed.join(", "))),
            Err(_) => Some(t!(run.unreadable_after_claim).to_owned()),
        }
    }

    /// Returns a signal that arrived after the claim but before COMMAND started.
    fn pending_signal(&self) -> Option<i32> {
        while let Some(signal) = self.interrupts.next_signal(Duration::ZERO) {
            if signal.number != SIGCHLD {
                return Some(signal.number);
            }
        }
        None
    }

    pub(super) fn build_command(&self, program: &OsString, args: &[OsString], tokens: Option<&TokenFiles>) -> Command {
        let mut command = Command::new(program);
        command.args(args).envs(tokens.iter().flat_map(|tokens| tokens.variables.clone()));
        if let Some(request) = &self.request {
            command
                .env("COUNTERSIGN_REQUEST_ID", request.id.to_string())
                .env("COUNTERSIGN_REQUEST_NUMBER", request.number.to_string())
                .env("COUNTERSIGN_REQUEST_URL", &request.url)
                .env("COUNTERSIGN_PAYLOAD_DIGEST", request.payload.digest.to_string());
        }
        if self.args.output == OutputFormat::Json {
            command.stdout(io::stderr());
        }
        command
    }

    fn spawn(&mut self, program: &OsString, args: &[OsString], tokens: Option<&TokenFiles>) -> io::Result<Child> {
        let mut command = self.build_command(program, args, tokens);
        let Some(bytes) = self.inputs.payload.piped() else { return command.spawn() };
        let mut child = command.stdin(Stdio::piped()).spawn()?;
        if let Some(mut stdin) = child.stdin.take() {
            let bytes = bytes.to_owned();
            // Ignore write errors, because COMMAND doesn't have to read all its input.
            thread::spawn(move || stdin.write_all(&bytes));
        }
        Ok(child)
    }

    /// Waits for COMMAND to exit. Forwards only signals that a process sent, because the terminal's signals already
    /// reach COMMAND directly.
    pub(super) fn wait_for_child(
        &mut self,
        mut child: Child,
        renewal: Option<&Renewal>,
    ) -> io::Result<std::process::ExitStatus> {
        loop {
            if let Some(status) = child.try_wait()? {
                return Ok(status);
            }
            renewal.into_iter().flat_map(Renewal::messages).for_each(|message| self.progress.log(&message));
            let Some(signal) = self.interrupts.next_signal(EXIT_POLL_INTERVAL) else { continue };
            if signal.number == SIGCHLD || !signal.from_process {
                continue;
            }
            let process = i32::try_from(child.id()).ok().and_then(Pid::from_raw);
            if let (Some(process), Some(signal)) = (process, Signal::from_named_raw(signal.number)) {
                // The child isn't reaped yet, so its pid can't have been reused. If it just exited, the next iteration
                // notices.
                let _ = kill_process(process, signal);
            }
        }
    }
}
