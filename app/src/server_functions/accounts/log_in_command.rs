//! Hands the command a one-time code.

use leptos::prelude::*;

use crate::session::visit;
use crate::{AppError, form};

/// Starts the URL that takes a code to the command. No input can change the host.
pub const COMMAND_ORIGIN: &str = "http://127.0.0.1:";

/// The parameters with which `countersign login --browser` opens the page.
#[derive(Clone, Debug)]
pub struct CommandLink {
    /// The port on which the command listens. Without one, the person pastes the code.
    pub port: Option<u16>,
    pub state: String,
    pub challenge: String,
}

impl CommandLink {
    /// Returns `None` for a link that the command didn't write.
    pub fn parse(port: &str, state: &str, challenge: &str) -> Option<Self> {
        let is_plain = |text: &str| text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte));
        let port = match port {
            "" => None,
            digits => Some(digits.parse().ok().filter(|port| *port >= 1024)?),
        };
        // 43 characters are a SHA-256 in base64url.
        let is_valid = challenge.len() == 43 && is_plain(challenge) && state.len() <= 128 && is_plain(state);
        is_valid.then(|| Self { port, state: state.to_owned(), challenge: challenge.to_owned() })
    }
}

#[server(endpoint = "accounts/log-in-command")]
pub async fn log_in_command(
    #[server(default)] port: String,
    #[server(default)] state: String,
    challenge: String,
) -> Result<(), AppError> {
    let link = CommandLink::parse(&port, &state, &challenge).ok_or_else(AppError::not_found)?;
    let code = visit()?.issue_command_code(link.challenge).await?;
    let secret = match link.port {
        Some(port) => format!("{COMMAND_ORIGIN}{port}/?code={code}&state={state}"),
        None => code,
    };
    // Browsers apply `form-action` to a redirect, so the next page goes on to the command.
    form::redirect_with_secret("/login/command", "", secret);
    Ok(())
}
