//! `/settings/clusters/new`: the form for a new cluster.

use governance::Permission;
use leptos::prelude::*;
use words::view;

use super::LABELS;
use crate::components::settings::{ClusterFields, Section, SettingsFrame};
use crate::form::{Once, Typed};
use crate::kit::{Button, Card, ErrorSummary, Form, LinkButton, Variant};
use crate::pages::settings::reader_with;
use crate::server_functions::clusters::CreateCluster;
use crate::{form, page};

#[component]
pub fn NewClusterPage() -> impl IntoView {
    page::inside(reader_with(Permission::ResourcesManage), |viewer| {
        let form = Typed::new(form::of::<CreateCluster>());
        view! {
            <SettingsFrame viewer section=Section::Clusters title=t!(clusters.new)>
                <Card>
                    <Form action={form::action::<CreateCluster>()}>
                        <ErrorSummary errors=form.problems(&LABELS) />
                        <Once />
                        <ClusterFields form />
                        <div class="actions">
                            <Button variant=Variant::Primary>{t!(clusters.create)}</Button>
                            <LinkButton href=Section::Clusters.path() variant=Variant::Ghost>{t!(settings.cancel)}</LinkButton>
                        </div>
                    </Form>
                </Card>
            </SettingsFrame>
        }
    })
}
