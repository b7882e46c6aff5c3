//! Forms that were submitted after the user's session had expired.

use governance::Timestamp;
use governance::ids::{LoginId, OrganizationId};
use serde::{Deserialize, Serialize};

use super::RefusedForm;

/// A form that was refused because its author was logged out. The browser's session stores it until the same user logs
/// in again, and its page then restores the input. No one else can see it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnsentForm {
    /// The author's login.
    pub login: LoginId,
    /// The organization that the author was working in.
    pub organization: OrganizationId,
    /// The path of the form's page.
    pub page: String,
    pub at: Timestamp,
    /// The form's URL and submitted values.
    pub refusal: RefusedForm,
}

impl UnsentForm {
    /// The session key of the list of unsent forms.
    pub const SESSION_KEY: &str = "unsent";
}
