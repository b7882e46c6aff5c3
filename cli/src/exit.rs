//! Exit statuses, the same for every command.

pub const DONE: u8 = 0;
/// A policy test or an audit verification failed.
pub const FAILED: u8 = 1;
/// An argument is invalid, a file can't be read, or the output can't be written.
pub const UNREADABLE: u8 = 2;
/// The plan has changes, and `--exit-code` is set.
pub const WOULD_CHANGE: u8 = 3;
/// The request was rejected.
pub const REJECTED: u8 = 10;
/// The request expired before it was decided, or before it was claimed.
pub const EXPIRED: u8 = 11;
/// The request was cancelled.
pub const CANCELLED: u8 = 12;
/// The server refused, such as for policy violations, a missing permission or a conflict.
pub const REFUSED: u8 = 13;
/// The server can't be reached, or isn't a Countersign server.
pub const UNREACHABLE: u8 = 14;
/// A webhook executor runs the request, so COMMAND wasn't run.
pub const EXECUTOR: u8 = 15;
/// The request's execution failed or never started.
pub const EXECUTION_FAILED: u8 = 16;
/// The request is still waiting, usually for approval.
pub const WAITS: u8 = 20;
/// COMMAND exists but can't be executed. Follows the shell convention.
pub const NOT_EXECUTABLE: u8 = 126;
/// COMMAND wasn't found. Follows the shell convention.
pub const NOT_FOUND: u8 = 127;

/// Describes all exit statuses, for the help and docs/cli.md.
pub const TABLE: &str = t!(help.exit_statuses);

/// Returns the status that shells use for a process killed by a signal: 128 plus the signal number.
pub fn of_signal(number: i32) -> u8 {
    u8::try_from(128 + number).unwrap_or(u8::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_signal_is_told_as_shells_tell_it() {
        assert_eq!([2, 15, 1].map(of_signal), [130, 143, 129]);
        assert_eq!(of_signal(1000), 255);
    }

    #[test]
    fn the_documentation_has_the_table_of_the_help() {
        let docs = include_str!("../../docs/cli.md");
        for line in TABLE.lines().skip(1) {
            let (status, says) = line.trim_start().split_once(' ').unwrap();
            let row = format!("| {status} | {} |", says.trim_start());
            assert!(docs.contains(&row), "{row}");
        }
    }

    #[test]
    fn every_help_tells_statuses_of_the_table_and_in_its_order() {
        let order = |status: &str| {
            TABLE.lines().position(|line| line.split_whitespace().next() == Some(status)).ok_or(status.to_owned())
        };
        let mut commands = vec![crate::command()];
        while let Some(command) = commands.pop() {
            commands.extend(command.get_subcommands().cloned());
            let help = command.get_after_help().map(ToString::to_string).unwrap_or_default();
            let Some((_, told)) = help.split_once("Exit status:\n") else {
                assert!(command.has_subcommands() || matches!(command.get_name(), "completions" | "man"), "{help}");
                continue;
            };
            let statuses = told.lines().filter_map(|line| line.split_whitespace().next());
            let statuses = statuses.filter(|status| status.starts_with(|c: char| c.is_ascii_digit()));
            let places: Result<Vec<usize>, String> = statuses.map(order).collect();
            assert!(places.as_ref().is_ok_and(|places| places.is_sorted()), "{}: {places:?}", command.get_name());
        }
    }

    #[test]
    fn the_table_has_every_status_once() {
        let of_table = TABLE.lines().skip(1).filter_map(|line| line.split_whitespace().next()?.parse::<u8>().ok());
        let all = [
            DONE,
            FAILED,
            UNREADABLE,
            WOULD_CHANGE,
            REJECTED,
            EXPIRED,
            CANCELLED,
            REFUSED,
            UNREACHABLE,
            EXECUTOR,
            EXECUTION_FAILED,
            WAITS,
            NOT_EXECUTABLE,
            NOT_FOUND,
        ];
        assert_eq!(of_table.collect::<Vec<_>>(), all);
    }
}
