//! Stores the rights that members give, and points out the first approval that needs each
//! ([`governance::reporting::evidence::ArrangedApproval`]).

use crate::Error;
use crate::store::database::json;
use crate::store::entities::events;
use crate::store::entities::given_rights::{ActiveModel, Column as C, Entity};
use crate::store::organization::first_approval;
use crate::store::requests::search::{containing, likely};
use crate::store::{MAX_ROWS_PER_STATEMENT, Tx};
use governance::event::EventKind;
use governance::ids::OrganizationId;
use governance::reporting::evidence::{ArrangedApproval, Evidence, GivenRight, RECENT_RIGHT_DURATION};
use governance::request::Outcome;
use governance::{Facts, Request, Timestamp};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect, Set};
use uuid::Uuid;

/// Stores rights, except those from before the first enforced binding, and those that belong to the setup.
pub(in crate::store) async fn insert(
    tx: &Tx,
    organization: OrganizationId,
    rights: &[GivenRight],
) -> Result<(), Error> {
    if rights.is_empty() || first_enforced_at(tx, organization).await?.is_none() {
        return Ok(());
    }
    let has_first_approval = first_approval::exists(tx, organization).await?;
    let rights = Vec::from_iter(rights.iter().filter(|given| !given.counts_only_if_taken_back(has_first_approval)));

    let row = |given: &GivenRight| {
        Ok(ActiveModel {
            id: Set(Uuid::now_v7()),
            organization_id: Set(organization.0),
            given_by: Set(given.by.0),
            given_at: Set(given.at),
            content: Set(json::serialize(given)?),
            has_alert: Set(false),
        })
    };
    for rights in rights.chunks(MAX_ROWS_PER_STATEMENT) {
        let rows = rights.iter().copied().map(row).collect::<Result<Vec<_>, Error>>()?;
        Entity::insert_many(rows).exec_without_returning(&**tx).await?;
    }
    Ok(())
}

/// Returns when a binding was first enforced. Asks the log, so that unbinding everything for a moment hides no
/// right.
pub(crate) async fn first_enforced_at(tx: &Tx, organization: OrganizationId) -> Result<Option<Timestamp>, Error> {
    use events::Column as E;
    let query = events::Entity::find()
        .select_only()
        .column(E::At)
        .filter(E::OrganizationId.eq(organization.0))
        .filter(E::Kind.is_in([EventKind::BindingCreated.key(), EventKind::BindingChanged.key()]))
        .filter(likely(containing(E::Happening.into_expr(), r#""mode":"enforce""#)));
    Ok(query.order_by_asc(E::Sequence).into_tuple().one(&**tx).await?)
}

/// Returns the evidence of an outcome's events. That of an approval names the arranged approvals that need an alert.
pub(in crate::store) async fn evidence_for(tx: &Tx, outcome: &Outcome, facts: &Facts) -> Result<Vec<Evidence>, Error> {
    let mut evidence = Evidence::for_outcome(outcome, facts);
    let approval = outcome.events().iter().position(|event| event.detail.kind() == EventKind::RequestApproved);
    if let Some(position) = approval.filter(|_| outcome.request.session.is_none()) {
        evidence[position].point_out(take_unreported(tx, &outcome.request, facts).await?);
    }
    Ok(evidence)
}

/// Returns the arranged approvals whose rights have had no alert, and marks those rights.
async fn take_unreported(tx: &Tx, request: &Request, facts: &Facts) -> Result<Vec<ArrangedApproval>, Error> {
    let Some(first_review) = request.reviews.iter().map(|review| review.at).min() else { return Ok(Vec::new()) };
    let approvers = request.approvals().flat_map(|approval| [approval.by, approval.of]);
    let involved = request.barred_requesters(&facts.roster).iter().chain(approvers);
    let rows = Entity::find()
        .filter(C::GivenBy.is_in(involved.map(|id| id.0)))
        .filter(C::GivenAt.gte(first_review - RECENT_RIGHT_DURATION))
        .order_by_asc(C::GivenAt)
        .order_by_asc(C::Id)
        .all(&**tx)
        .await?;
    let rights = rows.iter().map(|row| json::deserialize(&row.content)).collect::<Result<Vec<GivenRight>, _>>()?;
    let (mut unreported, mut ids) = (Vec::new(), Vec::new());
    for arranged in ArrangedApproval::find(request, facts, &rights) {
        if let Some((row, _)) =
            rows.iter().zip(&rights).find(|(row, given)| !row.has_alert && **given == arranged.given)
        {
            ids.push(row.id);
            unreported.push(arranged);
        }
    }
    if !ids.is_empty() {
        Entity::update_many().col_expr(C::HasAlert, Expr::value(true)).filter(C::Id.is_in(ids)).exec(&**tx).await?;
    }
    Ok(unreported)
}
