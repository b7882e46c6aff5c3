//! Server functions for accounts: setup, login, passwords, email addresses and sessions.

mod change_password;
mod choose_zone;
mod email;
mod log_in;
mod log_in_command;
mod password_reset;
mod sessions;
mod set_code_host_names;
mod set_up;
mod use_login_link;

pub use change_password::ChangePassword;
pub use choose_zone::ChooseZone;
pub use email::{ChangeEmail, RequestVerification, VerifyEmail};
pub use log_in::LogIn;
pub use log_in_command::LogInCommand;
pub(crate) use log_in_command::{COMMAND_ORIGIN, CommandLink};
pub use password_reset::{RequestPasswordReset, ResetPassword};
pub use sessions::{EndOtherSessions, EndSession, MailNewLogins};
pub use set_code_host_names::SetCodeHostNames;
pub use set_up::SetUp;
pub use use_login_link::UseLoginLink;
