//! Reads a secret from a hidden prompt or from stdin.

use crate::client::Failure;
use std::io::{self, BufRead, IsTerminal};

/// Prompts for a secret, or reads the first line of stdin if it isn't a terminal. Fails if the secret is empty. Secrets
/// aren't passed as arguments, because other users can see those.
pub fn read(what: &str) -> Result<String, Failure> {
    let typed = if io::stdin().is_terminal() { rpassword::prompt_password(format!("{what}: ")) } else { line() };
    let typed = typed.map_err(|error| Failure::Unusable(format!("{what}: {error}")))?;
    let secret = without_frame(&typed);
    if secret.is_empty() {
        Err(Failure::Unusable(t!(login.nothing_entered, prompt = what)))
    } else {
        Ok(secret.to_owned())
    }
}

fn without_frame(typed: &str) -> &str {
    typed.trim_start_matches('\u{feff}').trim_end_matches(['\r', '\n'])
}

fn line() -> io::Result<String> {
    let mut line = String::new();
    io::stdin().lock().read_line(&mut line)?;
    Ok(line)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_secret_from_a_file_that_was_saved_on_windows_is_the_same() {
        assert_eq!(without_frame("\u{feff}csn_x\r\n"), "csn_x");
        assert_eq!(without_frame(" a password \n"), " a password ");
    }
}
