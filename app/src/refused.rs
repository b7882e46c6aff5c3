//! The one way in which a server function or a page says no.

use std::collections::BTreeMap;

use governance::impact::Impact;
use governance::letters::capital;
use leptos::server_fn::codec::JsonEncoding;
use leptos::server_fn::error::{FromServerFnError, ServerFnErrorErr};
use serde::{Deserialize, Serialize};

/// Why something was not done, in words for the person who asked.
///
/// Every server function returns `Result<T, Refused>`. A refused form comes back with it as a one-time flash (see
/// [`crate::form`]); [`crate::page::load`] shows it as the page of its status.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[error("{message}")]
pub struct Refused {
    /// The HTTP status that says the same to a machine.
    pub status: u16,
    /// One sentence for the head of the form or page.
    pub message: String,
    /// Further sentences, such as the violations of several policies.
    #[serde(default)]
    pub details: Vec<String>,
    /// What is wrong with which field, by the field's `name`.
    #[serde(default)]
    pub errors: BTreeMap<String, String>,
    /// What it would make impossible, where it only waits to be confirmed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub impact: Option<Box<Impact>>,
}

impl Refused {
    /// A refusal with a status and one sentence.
    pub fn new(status: u16, message: impl Into<String>) -> Self {
        Self { status, message: quoted(&message.into()), ..Self::default() }
    }

    /// Fields to mend (422). Add them with [`Refused::field`].
    pub fn invalid() -> Self {
        Self::new(422, t!(problems.invalid))
    }

    /// Nothing there that the caller may see (404).
    pub fn not_found() -> Self {
        Self::new(404, t!(problems.not_found))
    }

    /// Nobody is signed in (401): pages and plain forms lead to the login page.
    pub fn unauthenticated() -> Self {
        Self::new(401, t!(problems.logged_out))
    }

    /// Our fault (500). What went wrong is logged, never shown.
    pub fn internal() -> Self {
        Self::new(500, t!(problems.internal))
    }

    /// Adds a sentence to one field.
    #[must_use]
    pub fn field(mut self, name: impl Into<String>, message: impl Into<String>) -> Self {
        self.errors.insert(name.into(), quoted(&message.into()));
        self
    }
}

/// A fragment ("is required") as a sentence.
pub(crate) fn sentence(text: &str) -> String {
    let stop = if text.ends_with(['.', '!', '?']) { "" } else { "." };
    capital(text) + stop
}

/// An error as a page shows it. The API and the command put what someone typed between backticks, and pages between quotes.
pub(crate) fn quoted(error: &str) -> String {
    // A backtick was typed, so no one knows which ones belong together.
    if error.matches('`').count() % 2 == 1 {
        return error.to_owned();
    }
    let part = |(place, text): (usize, &str)| if place % 2 == 0 { text.to_owned() } else { format!("“{text}”") };
    error.split('`').enumerate().map(part).collect()
}

impl FromServerFnError for Refused {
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
