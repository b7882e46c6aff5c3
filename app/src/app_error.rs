//! The error type of all server functions and pages.

use std::collections::BTreeMap;

use governance::authoring::impact::Impact;
use governance::support::letters::capital;
use leptos::server_fn::codec::JsonEncoding;
use leptos::server_fn::error::{FromServerFnError, ServerFnErrorErr};
use serde::{Deserialize, Serialize};

/// An error with a message for the user.
///
/// Every server function returns `Result<T, AppError>`. A failed form gets the error back as a one-time flash (see
/// [`crate::form`]), and [`crate::page::load`] renders it as the error page for its status.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[error("{message}")]
pub struct AppError {
    pub status: u16,
    /// One sentence to show at the top of the form or page.
    pub message: String,
    /// Further sentences, such as the violations of several policies.
    #[serde(default)]
    pub details: Vec<String>,
    /// Error messages by the form field's `name`.
    #[serde(default)]
    pub errors: BTreeMap<String, String>,
    /// Set if the user must confirm the change first: the policies and requests that the change would block.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub impact: Option<Box<Impact>>,
}

impl AppError {
    pub fn new(status: u16, message: impl Into<String>) -> Self {
        Self { status, message: backticks_to_quotes(&message.into()), ..Self::default() }
    }

    /// Creates a validation error (422). Add field errors with [`AppError::field`].
    pub fn invalid() -> Self {
        Self::new(422, t!(problems.invalid))
    }

    /// Creates a 404 error, for something that doesn't exist or that the caller can't see.
    pub fn not_found() -> Self {
        Self::new(404, t!(problems.not_found))
    }

    /// Creates a 401 error. Pages and plain forms redirect it to the login page.
    pub fn unauthenticated() -> Self {
        Self::new(401, t!(problems.logged_out))
    }

    /// Creates a 500 error. The cause is logged, never shown.
    pub fn internal() -> Self {
        Self::new(500, t!(problems.internal))
    }

    #[must_use]
    pub fn field(mut self, name: impl Into<String>, message: impl Into<String>) -> Self {
        self.errors.insert(name.into(), backticks_to_quotes(&message.into()));
        self
    }
}

/// Turns a fragment such as "is required" into a sentence.
pub(crate) fn to_sentence(text: &str) -> String {
    let stop = if text.ends_with(['.', '!', '?']) { "" } else { "." };
    capital(text) + stop
}

/// Replaces pairs of backticks with quotation marks. Errors put user input in backticks for the API and the CLI, but
/// pages use quotes.
pub(crate) fn backticks_to_quotes(error: &str) -> String {
    // An odd count means that the user's input has a backtick, so the pairs are ambiguous.
    if error.matches('`').count() % 2 == 1 {
        return error.to_owned();
    }
    let part = |(index, text): (usize, &str)| if index % 2 == 0 { text.to_owned() } else { format!("“{text}”") };
    error.split('`').enumerate().map(part).collect()
}

impl FromServerFnError for AppError {
    type Encoder = JsonEncoding;

    fn from_server_fn_error(error: ServerFnErrorErr) -> Self {
        match error {
            ServerFnErrorErr::Args(_) | ServerFnErrorErr::MissingArg(_) | ServerFnErrorErr::Deserialization(_) => {
                Self::new(422, t!(problems.unreadable_form))
            }
            ServerFnErrorErr::Request(_) => Self::new(503, t!(problems.unreachable)),
            _ => Self::internal(),
        }
    }
}
