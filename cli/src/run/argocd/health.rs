//! `--wait-healthy`: a sync succeeds only once Argo CD calls its Application healthy.

use super::Release;
use crate::output::format_duration;
use crate::run::RunContext;
use crate::run::command::CommandResult;
use std::io;
use std::process::{ExitStatus, Stdio};
use std::time::Duration;

impl RunContext<'_> {
    /// Returns the result of the release, whose sync has ended with `synced`.
    pub(in crate::run) fn wait_until_healthy(&mut self, release: &Release, synced: CommandResult) -> CommandResult {
        let Some(limit) = self.args.wait_healthy else { return synced };
        if !synced.succeeded {
            return synced;
        }
        let name = &release.args.name;
        let program = &release.args.program;
        self.progress.log(&t!(argocd.waiting_for_health, name, duration = format_duration(limit)));
        let waited = match self.ask_for_health(release, limit) {
            Ok(status) => CommandResult::from_exit_status(program, status),
            Err(error) => CommandResult::from_spawn_error(program, &error),
        };
        let detail = match waited.succeeded {
            true => t!(argocd.healthy, detail = synced.detail, name),
            false => t!(argocd.not_healthy, name, detail = waited.detail),
        };
        CommandResult { detail, ..waited }
    }

    fn ask_for_health(&mut self, release: &Release, limit: Duration) -> io::Result<ExitStatus> {
        let args = &release.args;
        // Argo CD judges health apart from the sync, so it can still have that of the last release.
        let mut refresh = self.build_command(&args.program, &args.words_for("get"), None);
        let refreshed = self.wait_for_child(refresh.arg("--refresh").stdout(Stdio::null()).spawn()?, None)?;
        if !refreshed.success() {
            return Ok(refreshed);
        }
        // To Argo CD, 0 means no limit.
        let seconds = limit.as_secs().max(1).to_string();
        let mut wait = self.build_command(&args.program, &args.words_for("wait"), None);
        self.wait_for_child(wait.args(["--health", "--timeout", &seconds]).spawn()?, None)
    }
}
