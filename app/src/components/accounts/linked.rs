//! The provider accounts with which the reader logs in.

use leptos::either::Either;
use leptos::prelude::*;
use service::accounts::providers::Linked;
use words::view;

use crate::kit::{Card, Cell, Column, Row, Table};
use crate::moment::Moment;

/// Each provider, and the reader's account there.
#[component]
pub fn LinkedCard(
    /// All providers of the server. Without any, there is no card.
    linked: Vec<Linked>,
    moment: Moment,
) -> impl IntoView {
    let rows: Vec<_> = linked
        .into_iter()
        .map(|linked| {
            let (account, used) = match linked.account {
                Some((email, at)) => (Either::Left(email), moment.ago(at)),
                None => {
                    let href = format!("/login/with/{}?next=%2Faccount", linked.key);
                    (
                        Either::Right(view! { <a class="link" href=href>{t!(account.link_account)}</a> }),
                        t!(account.provider_never_used).into_any(),
                    )
                }
            };
            view! {
                <Row>
                    <Cell><span class="cell-title">{linked.provider}</span></Cell>
                    <Cell label=t!(account.provider_account)>{account}</Cell>
                    <Cell label=t!(account.provider_last_used)>{used}</Cell>
                </Row>
            }
        })
        .collect();
    let columns =
        [t!(account.provider), t!(account.provider_account), t!(account.provider_last_used)].map(Column::text).to_vec();
    (!rows.is_empty()).then(|| {
        view! {
            <Card
                id="single-sign-on"
                title=t!(account.single_sign_on)
                description=t!(account.single_sign_on_description)
                flush=true
            >
                <Table caption=t!(account.single_sign_on) columns>{rows}</Table>
            </Card>
        }
    })
}
