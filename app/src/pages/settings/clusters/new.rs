//! `/settings/clusters/new`: the form for a new cluster.

use governance::Permission;
use leptos::prelude::*;
use words::view;

use super::LABELS;
use crate::components::settings::{ClusterFields, SettingsFrame, SettingsSection};
use crate::form::{FormHandle, IdempotencyKeyInput};
use crate::kit::{Button, Card, ErrorSummary, Form, LinkButton, Variant};
use crate::pages::settings::require_permission;
use crate::server_functions::clusters::CreateCluster;
use crate::{form, page};

#[component]
pub fn NewClusterPage() -> impl IntoView {
    page::load_in_frame(require_permission(Permission::ResourcesManage), |viewer| {
        let form = FormHandle::new(form::state_for::<CreateCluster>());
        view! {
            <SettingsFrame viewer section=SettingsSection::Clusters title=t!(clusters.new)>
                <Card>
                    <Form action={form::action::<CreateCluster>()}>
                        <ErrorSummary errors=form.problems(&LABELS) />
                        <IdempotencyKeyInput />
                        <ClusterFields form />
                        <div class="actions">
                            <Button variant=Variant::Primary>{t!(clusters.create)}</Button>
                            <LinkButton href=SettingsSection::Clusters.path() variant=Variant::Ghost>{t!(settings.cancel)}</LinkButton>
                        </div>
                    </Form>
                </Card>
            </SettingsFrame>
        }
    })
}
