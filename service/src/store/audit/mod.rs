//! Stores and verifies the audit log's hash chain (docs/audit-format.md).
//!
//! | module | purpose |
//! |---|---|
//! | `entry` | converts a row to a [`SealedEntry`](governance::audit::SealedEntry), for appending, verifying and exporting alike |
//! | `hashing` | adds salts and hashes to new rows |
//! | `rows` | reads rows in order, including corrupt ones |
//! | `keys` | stores the signing keys |
//! | `checkpoints` | stores signed checkpoints |
//! | `verification` | verifies the chain and its checkpoints |
//! | `progress` | stores how far the log has been verified |

mod checkpoints;
mod checks;
mod entry;
mod keys;
mod link;
mod rows;
mod walk;

pub use checkpoints::{any_signed, newest_signed, newest_signed_by, sign, signed_within};
pub use checks::{Check, load_check, save_check};
pub use entry::{entry, row};
pub use keys::{Place, keep_key, kept_key, known_keys};
pub(super) use link::link_new;
pub use rows::{event_count, hash_of, last_sequence, rows_after};
pub use walk::{End, Unsound, checkpoint, first_fault, proven, verified_head, walk};
