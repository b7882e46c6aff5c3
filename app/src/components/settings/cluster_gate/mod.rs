//! The cards on the page of a cluster's gate.

mod connect;
mod settings;
mod status;
mod users;

pub use connect::{ConnectCard, ConnectOptions};
pub use settings::{GateForm, SettingsFacts};
pub use status::{GateBadge, GateStatus, GateSummaryCard};
pub(crate) use users::seen_field;

use governance::ids::ClusterId;

pub fn gate_path(cluster: ClusterId) -> String {
    format!("/settings/clusters/{cluster}/gate")
}
