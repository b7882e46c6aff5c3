//! Checks that COMMAND can be started, and describes how it exited.

use crate::exit;
use rustix::fs::Access;
use std::env;
use std::ffi::OsStr;
use std::io::{self, ErrorKind};
use std::os::unix::process::ExitStatusExt;
use std::path::{Path, PathBuf};
use std::process::ExitStatus;

#[derive(Debug, PartialEq, Eq)]
pub struct CommandResult {
    /// The exit status for `countersign` itself.
    pub status: u8,
    pub succeeded: bool,
    /// A description for the result report.
    pub detail: String,
}

impl CommandResult {
    /// Builds the result. `detail` names the program but not its arguments, because they can contain secrets.
    pub fn from_exit_status(program: &OsStr, status: ExitStatus) -> Self {
        let program = Path::new(program).file_name().unwrap_or(program).display();
        match (status.code(), status.signal()) {
            (Some(code), _) => Self {
                status: u8::try_from(code).unwrap_or(u8::MAX),
                succeeded: code == 0,
                detail: t!(run.ended_with_status, program, status = code),
            },
            (None, signal) => {
                let number = signal.unwrap_or_default();
                let name = signal_hook::low_level::signal_name(number).unwrap_or(t!(run.unknown_signal));
                let detail = t!(run.ended_by_signal, program, signal = name, number);
                Self { status: exit::from_signal(number), succeeded: false, detail }
            }
        }
    }

    pub fn interrupted_before_start(signal: i32) -> Self {
        let detail = t!(run.interrupted_before_start).to_owned();
        Self { status: exit::from_signal(signal), succeeded: false, detail }
    }

    pub fn from_spawn_error(program: &OsStr, error: &io::Error) -> Self {
        let status = if error.kind() == ErrorKind::NotFound { exit::NOT_FOUND } else { exit::NOT_EXECUTABLE };
        let program = Path::new(program).file_name().unwrap_or(program).display();
        Self { status, succeeded: false, detail: t!(run.not_started, program, error) }
    }
}

/// Checks that a program exists and is executable, by its path or in `PATH`. Fails with the exit status and message
/// that a shell would give.
pub fn check_executable(program: &OsStr) -> Result<(), (u8, String)> {
    let mut candidates: Vec<PathBuf> = if program.as_encoded_bytes().contains(&b'/') {
        vec![program.into()]
    } else {
        env::split_paths(&env::var_os("PATH").unwrap_or_default()).map(|folder| folder.join(program)).collect()
    };
    candidates.retain(|path| path.is_file());
    if candidates.is_empty() {
        return Err((exit::NOT_FOUND, t!(run.program_not_found, program = program.display())));
    }
    if candidates.iter().all(|path| rustix::fs::access(path, Access::EXEC_OK).is_err()) {
        return Err((exit::NOT_EXECUTABLE, t!(run.program_not_executable, program = program.display())));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn status_is_the_exit_code_or_128_plus_the_signal() {
        let program = OsStr::new("./a/deploy.sh");
        // Raw wait(2) values: the exit code is in the second byte, and the signal in the first.
        let table = [
            (0, 0, true, "deploy.sh ended with status 0"),
            (3 << 8, 3, false, "deploy.sh ended with status 3"),
            (255 << 8, 255, false, "deploy.sh ended with status 255"),
            (15, 143, false, "deploy.sh was ended by SIGTERM (15)"),
            (9, 137, false, "deploy.sh was ended by SIGKILL (9)"),
        ];
        for (raw, status, succeeded, detail) in table {
            let ended = CommandResult { status, succeeded, detail: detail.to_owned() };
            assert_eq!(CommandResult::from_exit_status(program, ExitStatus::from_raw(raw)), ended);
        }
    }

    #[test]
    fn program_lookup_matches_the_shell() {
        let status = |program: &str| check_executable(OsStr::new(program)).err().map(|(status, _)| status);
        assert_eq!(["sh", "/bin/sh"].map(status), [None; 2]);
        assert_eq!(["no-such-program", "./no-such-program", "/bin"].map(status), [Some(exit::NOT_FOUND); 3]);
        assert_eq!(status("./Cargo.toml"), Some(exit::NOT_EXECUTABLE));
    }
}
