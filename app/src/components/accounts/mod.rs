//! Components of the login and account pages.

mod delegations;
mod demo_logins;
mod email_card;
mod factors;
mod linked;
mod new_logins_card;
mod passkey_step;
mod prove_fields;
mod provider_links;
mod qr_code;
mod sessions;
mod shortcuts_card;
mod step_up;
mod theme_card;

pub use delegations::{DelegationCard, DelegationTable};
pub use demo_logins::DemoLoginCard;
pub use email_card::{EmailCard, VerifiedBadge};
pub use factors::{AddFactor, ConfirmFirst, FactorsCard};
pub use linked::LinkedCard;
pub use new_logins_card::NewLoginsCard;
pub use passkey_step::PasskeyStep;
pub use prove_fields::{ProveFields, code_label};
pub use provider_links::ProviderLinks;
pub use qr_code::QrCode;
pub use sessions::{SessionLine, SessionsCard};
pub use shortcuts_card::ShortcutsCard;
pub use step_up::StepUp;
pub use theme_card::ThemeCard;
