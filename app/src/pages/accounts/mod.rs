//! Pages for setup, login, password reset, invitations and the user's own account.

mod account;
mod authenticator;
mod command_login;
mod dead_link;
mod forgot_password;
mod invitation;
mod login;
mod login_link;
mod passkey_login;
mod providers;
mod recovery_codes;
mod reset_password;
mod second_factors;
mod second_step;
mod setup;
mod slack_link;
mod verify_email;

pub use account::AccountPage;
pub use authenticator::AuthenticatorPage;
pub use command_login::CommandLoginPage;
pub use forgot_password::ForgotPasswordPage;
pub use invitation::InvitationPage;
pub use login::LoginPage;
pub use login_link::LoginLinkPage;
pub use recovery_codes::RecoveryCodesPage;
pub use reset_password::ResetPasswordPage;
pub use setup::SetupPage;
pub use slack_link::SlackLinkPage;
pub use verify_email::VerifyEmailPage;
