//! The cards on the page of a cluster's gate.

mod connect;
mod settings;
mod status;
mod users;

pub use connect::{ConnectCard, ConnectOptions};
pub use settings::{SettingsCard, SettingsFacts};
pub use status::{GateSummaryCard, ModeBadge, StatusCard};
pub use users::UsersCard;

use governance::ids::ClusterId;
use leptos::prelude::*;
use words::view;

use crate::form::FormHandle;
use crate::kit::{Field, TextInput};

pub fn gate_path(cluster: ClusterId) -> String {
    format!("/settings/clusters/{cluster}/gate")
}

/// The reason for a change of the gate. `id` tells the fields of several forms apart.
#[component]
fn ReasonField(form: FormHandle, #[prop(into)] id: String) -> impl IntoView {
    let value = form.value("reason", "");
    view! {
        <Field name="reason" id label=t!(cluster_gate.reason) hint=t!(cluster_gate.reason_hint) error=form.error("reason")>
            <TextInput value />
        </Field>
    }
}
