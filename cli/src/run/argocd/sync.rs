//! Runs the sync, and tries again only after a refusal that has started nothing.

use super::Release;
use super::command::revision_flags_in;
use super::snapshot::Snapshot;
use crate::exit;
use crate::output::sanitize;
use crate::run::RunContext;
use crate::run::command::CommandResult;
use crate::run::interrupts::WaitResult;
use governance::gate::Gate;
use std::io;
use std::process::ExitStatus;
use tempfile::NamedTempFile;

const MAX_TRIES: usize = 5;
const MAX_WAIT_SECONDS: &str = "600";

/// Argo CD's refusal while an earlier sync runs, such as that of a cancelled job.
const BUSY: &str = "another operation is already in progress";

impl RunContext<'_> {
    /// Fails if it stops before a sync has started.
    pub(in crate::run) fn sync(&mut self, release: &Release) -> Result<CommandResult, CommandResult> {
        let program = &release.args.program;
        let is_unprotected = self.request.as_ref().is_some_and(|request| request.gate == Gate::Allowed);
        let mut newest = Vec::new();
        for _ in 0..MAX_TRIES {
            if release.before.is_some() {
                let args = release.args.clone();
                let now = self.call_argocd(t!(argocd.not_rendered), move || Snapshot::read(&args, true))?;
                if now.is_syncing {
                    self.wait_for_earlier_sync(release)?;
                    continue;
                }
                check_dangers(release, &now)?;
            }
            self.check_rendering(release, &newest)?;
            let ended = self.try_sync(release, &newest);
            let (status, errors) = ended.map_err(|error| CommandResult::from_spawn_error(program, &error))?;
            let has_failed = status.code().is_some_and(|code| code != 0);
            let flags = revision_flags_in(&errors);
            if has_failed && errors.contains(BUSY) {
                self.wait_for_earlier_sync(release)?;
            } else if has_failed && is_unprotected && !flags.is_empty() {
                self.progress.log(&t!(argocd.trying_newest, flags = sanitize(&flags.join(" "))));
                newest = flags;
            } else {
                // The result is the same even if printing fails.
                let _ = self.progress.err().write_all(errors.as_bytes());
                let result = CommandResult::from_exit_status(program, status);
                let detail = match status.code() {
                    None => t!(argocd.interrupted, detail = result.detail, name = release.args.name),
                    Some(_) if newest.is_empty() => result.detail,
                    Some(_) => t!(argocd.with_newest, detail = result.detail, flags = newest.join(" ")),
                };
                return Ok(CommandResult { detail, ..result });
            }
        }
        Err(refused(t!(argocd.out_of_tries, count = MAX_TRIES)))
    }

    /// An ApplicationSet can change an Application's parameters without an approval. So this renders again as the last
    /// step before the sync, even after a snapshot.
    fn check_rendering(&mut self, release: &Release, newest: &[String]) -> Result<(), CommandResult> {
        let args = release.args.clone();
        let flags = newest.to_vec();
        let rendered = self.call_argocd(t!(argocd.not_rendered), move || args.render(&flags))?;
        let name = &release.args.name;
        match newest {
            _ if rendered == release.shown.rendered => Ok(()),
            [] => Err(refused(t!(argocd.rendering_differs, name))),
            _ => Err(refused(t!(argocd.newest_differs, name))),
        }
    }

    /// Returns COMMAND's status and its standard error.
    fn try_sync(&mut self, release: &Release, newest: &[String]) -> io::Result<(ExitStatus, String)> {
        let log = NamedTempFile::new()?;
        let mut command = self.build_command(&release.args.program, &self.args.command[1..], None);
        let child = command.args(newest).stderr(log.reopen()?).spawn()?;
        let status = self.wait_for_child(child, None)?;
        let errors = std::fs::read(log.path()).unwrap_or_default();
        Ok((status, String::from_utf8_lossy(&errors).into_owned()))
    }

    fn wait_for_earlier_sync(&mut self, release: &Release) -> Result<(), CommandResult> {
        let args = release.args.clone();
        self.progress.log(&t!(argocd.waiting, name = args.name));
        let wait = move || args.read("wait", &["--operation", "--timeout", MAX_WAIT_SECONDS]);
        self.call_argocd(t!(argocd.still_busy), wait).map(drop)
    }

    /// Makes a call that a signal can abandon. Its error is only printed, because it can quote a secret. The request
    /// gets `failure` instead.
    fn call_argocd<T: Send + 'static>(
        &mut self,
        failure: &str,
        call: impl FnOnce() -> Result<T, String> + Send + 'static,
    ) -> Result<T, CommandResult> {
        let task = self.interrupts.spawn(call);
        match self.interrupts.wait(&task, None, || {}) {
            WaitResult::Done(Ok(output)) => return Ok(output),
            WaitResult::Signal(signal) => return Err(CommandResult::interrupted_before_start(signal.number)),
            WaitResult::Done(Err(error)) => self.progress.log(&error),
            WaitResult::TimedOut => {}
        }
        Err(refused(failure.to_owned()))
    }
}

/// The live objects can change while a request waits. A harmless change, such as an autoscaler's, doesn't stop the sync.
fn check_dangers(release: &Release, now: &Snapshot) -> Result<(), CommandResult> {
    let shown = release.shown.dangers(&release.args.name);
    for (name, dangers) in now.dangers(&release.args.name) {
        let added = dangers.without(shown.get(&name).copied().unwrap_or_default());
        if !added.is_empty() {
            return Err(refused(t!(argocd.new_dangers, name, dangers = added.words().join(", "))));
        }
    }
    Ok(())
}

const fn refused(detail: String) -> CommandResult {
    CommandResult { status: exit::REFUSED, succeeded: false, detail }
}
