//! Reads the images of releases that were stored without them, and stores those for the next time.

use crate::memory::Reservation;
use crate::requests::reading::base::read_stored;
use crate::store::requests::releases::{self, Label};
use crate::{Error, System};
use governance::ids::RequestId;
use std::collections::BTreeMap;

/// A failure is only logged, because the artifact or the number can name a release, too.
pub(super) async fn add_missing(system: &System, labels: &mut BTreeMap<RequestId, Label>) {
    if let Err(error) = try_add_missing(system, labels).await {
        error.log("failed to read the images of a release");
    }
}

async fn try_add_missing(system: &System, labels: &mut BTreeMap<RequestId, Label>) -> Result<(), Error> {
    let mut found = Vec::new();
    for (id, label) in labels.iter_mut().filter(|(_, label)| label.images.is_none()) {
        label.images =
            read_stored(system, *id, &mut Reservation::default(), |changes| changes.images().clone()).await?;
        if let Some(images) = &label.images {
            found.push((*id, images.clone()));
        }
    }
    if found.is_empty() {
        return Ok(());
    }

    let tx = system.store.write().await?;
    for (id, images) in &found {
        releases::save_images(&tx, *id, images).await?;
    }
    tx.commit().await
}
