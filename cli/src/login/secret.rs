//! Reads a secret from a hidden prompt or from stdin.

use crate::client::CliFailure;
use std::io::{self, BufRead, IsTerminal};

/// Prompts for a secret, or reads the first line of stdin if it isn't a terminal. Fails if the secret is empty. Secrets
/// aren't passed as arguments, because other users can see those.
pub fn read(label: &str) -> Result<String, CliFailure> {
    let input =
        if io::stdin().is_terminal() { rpassword::prompt_password(format!("{label}: ")) } else { read_stdin_line() };
    let input = input.map_err(|error| CliFailure::InvalidInput(format!("{label}: {error}")))?;
    let secret = trim_bom_and_newline(&input);
    if secret.is_empty() {
        Err(CliFailure::InvalidInput(t!(login.nothing_entered, prompt = label)))
    } else {
        Ok(secret.to_owned())
    }
}

fn trim_bom_and_newline(input: &str) -> &str {
    input.trim_start_matches('\u{feff}').trim_end_matches(['\r', '\n'])
}

fn read_stdin_line() -> io::Result<String> {
    let mut line = String::new();
    io::stdin().lock().read_line(&mut line)?;
    Ok(line)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bom_and_newline_are_trimmed_but_spaces_are_kept() {
        assert_eq!(trim_bom_and_newline("\u{feff}csn_x\r\n"), "csn_x");
        assert_eq!(trim_bom_and_newline(" a password \n"), " a password ");
    }
}
