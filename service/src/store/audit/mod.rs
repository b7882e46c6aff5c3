//! Stores, reads and verifies the audit log and its hash chain (docs/reference/audit-format.md).
//!
//! | module | purpose |
//! |---|---|
//! | `events` | appends events |
//! | `log` | reads and searches the timeline |
//! | `erasures` | replaces personal data |
//! | `baselines`, `given_rights` | add to the evidence |
//! | `entry` | converts a row to a [`SealedEntry`](governance::audit::SealedEntry), for appending, verifying and exporting alike |
//! | `hashing` | adds salts and hashes to new rows |
//! | `rows` | reads rows in order, including corrupt ones |
//! | `keys` | stores the signing keys |
//! | `checkpoints` | stores signed checkpoints |
//! | `verification` | verifies the chain and its checkpoints |
//! | `progress` | stores how far the log has been verified |

pub(crate) mod baselines;
mod checkpoints;
mod entry;
pub mod erasures;
pub mod events;
pub(crate) mod given_rights;
mod hashing;
mod keys;
pub mod log;
mod progress;
mod rows;
mod verification;

pub use checkpoints::{checkpoints_in_range, has_any_checkpoint, latest_checkpoint, latest_checkpoint_by_key, sign};
pub use entry::{parse_entry, parse_entry_with_hash};
pub(super) use hashing::hash_new_rows;
pub use keys::{SecretLocation, insert_key, known_keys, load_signing_key};
pub(crate) use keys::{delete_stored_secret, has_stored_secret};
pub use progress::{VerificationProgress, load_progress, save_progress};
pub use rows::{event_count, last_sequence, rows_after, stored_hash};
pub use verification::{
    ChainVerificationError, VerificationStop, checkpoint_head, fault_free_head, first_fault, verified_head,
    verify_events,
};
