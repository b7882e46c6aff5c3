//! The request form's fields for its start, artifact and ticket.

use governance::timing::options::{NEXT_WINDOW, OptionsBody};
use serde::{Deserialize, Serialize};

use crate::AppError;

/// The form posts these as `options[notBefore]` and so on.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct OptionFields {
    /// `"true"` if the checkbox is checked.
    pub next_window: String,
    pub not_before: String,
    pub not_after: String,
    pub artifact: String,
    pub ticket: String,
}

impl OptionFields {
    pub fn try_into_body(self) -> Result<OptionsBody, AppError> {
        let not_before = match (self.next_window == "true", self.not_before.trim().is_empty()) {
            (true, true) => NEXT_WINDOW.to_owned(),
            (true, false) => return Err(AppError::invalid().field("notBefore", t!(timing.start_twice))),
            (false, _) => self.not_before,
        };
        let [not_before, not_after, artifact, ticket] =
            [not_before, self.not_after, self.artifact, self.ticket].map(Some);
        Ok(OptionsBody { not_before, not_after, artifact, ticket })
    }
}
