//! Exit statuses, the same for every command.

pub const SUCCESS: u8 = 0;
/// A policy test, a check for gaps or an audit verification failed.
pub const CHECK_FAILED: u8 = 1;
/// An argument is invalid, a file can't be read, or the output can't be written.
pub const USAGE_OR_IO: u8 = 2;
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
pub const RUN_BY_EXECUTOR: u8 = 15;
/// The request's execution failed or never started.
pub const EXECUTION_FAILED: u8 = 16;
/// The request is still waiting, usually for approval.
pub const PENDING: u8 = 20;
/// COMMAND exists but can't be executed. Follows the shell convention.
pub const NOT_EXECUTABLE: u8 = 126;
/// COMMAND wasn't found. Follows the shell convention.
pub const NOT_FOUND: u8 = 127;

/// Describes all exit statuses, for the help and docs/reference/cli.md.
pub const HELP_TABLE: &str = t!(help.exit_statuses);

/// Returns the status that shells use for a process killed by a signal: 128 plus the signal number.
pub fn from_signal(number: i32) -> u8 {
    u8::try_from(128 + number).unwrap_or(u8::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn signal_status_is_128_plus_the_signal_number() {
        assert_eq!([2, 15, 1].map(from_signal), [130, 143, 129]);
        assert_eq!(from_signal(1000), 255);
    }

    #[test]
    fn docs_contain_every_row_of_the_help_table() {
        let docs = include_str!("../../docs/reference/cli.md");
        for line in HELP_TABLE.lines().skip(1) {
            let (status, description) = line.trim_start().split_once(' ').unwrap();
            let row = format!("| {status} | {} |", description.trim_start());
            assert!(docs.contains(&row), "{row}");
        }
    }

    #[test]
    fn every_command_help_lists_known_statuses_in_table_order() {
        let order = |status: &str| {
            HELP_TABLE.lines().position(|line| line.split_whitespace().next() == Some(status)).ok_or(status.to_owned())
        };
        let mut commands = vec![crate::command()];
        while let Some(command) = commands.pop() {
            commands.extend(command.get_subcommands().cloned());
            let help = command.get_after_long_help().map(ToString::to_string).unwrap_or_default();
            let Some((_, section)) = help.split_once("Exit status:\n") else {
                assert!(command.has_subcommands() || matches!(command.get_name(), "completions" | "man"), "{help}");
                continue;
            };
            let statuses = section.lines().filter_map(|line| line.split_whitespace().next());
            let statuses = statuses.filter(|status| status.starts_with(|c: char| c.is_ascii_digit()));
            let positions: Result<Vec<usize>, String> = statuses.map(order).collect();
            assert!(
                positions.as_ref().is_ok_and(|positions| positions.is_sorted()),
                "{}: {positions:?}",
                command.get_name()
            );
        }
    }

    #[test]
    fn help_table_lists_every_status_once() {
        let listed = HELP_TABLE.lines().skip(1).filter_map(|line| line.split_whitespace().next()?.parse::<u8>().ok());
        let all = [
            SUCCESS,
            CHECK_FAILED,
            USAGE_OR_IO,
            WOULD_CHANGE,
            REJECTED,
            EXPIRED,
            CANCELLED,
            REFUSED,
            UNREACHABLE,
            RUN_BY_EXECUTOR,
            EXECUTION_FAILED,
            PENDING,
            NOT_EXECUTABLE,
            NOT_FOUND,
        ];
        assert_eq!(listed.collect::<Vec<_>>(), all);
    }
}
