//! The single sign-on accounts that are linked to the current user.

use leptos::either::EitherOf3;
use leptos::prelude::*;
use service::accounts::providers::ProviderLinkStatus;
use words::view;

use crate::form;
use crate::kit::{Card, Cell, Column, ErrorSummary, Row, Table};
use crate::moment::Moment;
use crate::server_functions::accounts::LogIn;

/// Lists each identity provider with the user's linked account, or a link to connect one.
#[component]
pub fn LinkedAccountsCard(
    /// One entry per configured provider. The card is hidden if the list is empty.
    linked: Vec<ProviderLinkStatus>,
    /// Whether the user recently confirmed their identity, which linking an account requires.
    is_confirmed: bool,
    moment: Moment,
) -> impl IntoView {
    let rows: Vec<_> = linked
        .into_iter()
        .map(|linked| {
            let (account, used) = match linked.account {
                Some((email, at)) if email.is_empty() => (EitherOf3::A(t!(account.linked).to_owned()), moment.ago(at)),
                Some((email, at)) => (EitherOf3::A(email), moment.ago(at)),
                None if !is_confirmed => {
                    let ask = view! {
                        <span>
                            {rich!(account.confirm_to_link, link = <a class="link" href="#second-factor">{t!(account.confirm_first_link)}</a>)}
                        </span>
                    };
                    (EitherOf3::C(ask), t!(account.provider_never_used).into_any())
                }
                None => {
                    let href = format!("/login/with/{}?next=%2Faccount", linked.key);
                    (
                        EitherOf3::B(view! { <a class="link" href=href>{t!(account.link_account)}</a> }),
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
    let errors = form::state_for::<LogIn>().problems(&[]);
    let refusal = (!errors.is_empty())
        .then(|| view! { <div class="p-4"><ErrorSummary title=t!(account.provider_refused) errors /></div> });
    (!rows.is_empty()).then(|| {
        view! {
            <Card
                id="single-sign-on"
                title=t!(account.single_sign_on)
                description=t!(account.single_sign_on_description)
                flush=true
            >
                {refusal}
                <Table caption=t!(account.single_sign_on) columns>{rows}</Table>
            </Card>
        }
    })
}
