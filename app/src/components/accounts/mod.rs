//! Components of the login and account pages.

mod delegations;
mod demo_logins;
mod email_card;
mod factors;
mod linked_accounts;
mod new_logins_card;
mod passkey_step;
mod provider_links;
mod qr_code;
mod second_factor_fields;
mod sessions;
mod shortcuts_card;
mod slack_card;
mod step_up;
mod theme_card;

pub use delegations::{DelegationCard, DelegationTable};
pub use demo_logins::DemoLoginCard;
pub use email_card::{EmailCard, VerifiedBadge};
pub use factors::{AddFactor, ConfirmIdentity, FactorsCard};
pub use linked_accounts::LinkedAccountsCard;
pub use new_logins_card::NewLoginsCard;
pub use passkey_step::PasskeyStep;
pub use provider_links::ProviderLinks;
pub use qr_code::QrCode;
pub use second_factor_fields::{SecondFactorFields, code_label};
pub use sessions::{LoginSessionRow, SessionsCard};
pub use shortcuts_card::ShortcutsCard;
pub use slack_card::SlackCard;
pub use step_up::StepUp;
pub use theme_card::ThemeCard;
