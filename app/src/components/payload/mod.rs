//! The payload viewer, with syntax highlighting, folding, diffs and pagination.
//!
//! [`RenderedPayload::new`] turns a payload of any size into plain values of bounded size. That can take a few hundred
//! milliseconds, so it runs off the async executor. The components in `view` turn the values into HTML. All viewer
//! options are in the URL ([`ViewerOptions`]), so the viewer needs no JavaScript.
//!
//! | step | module |
//! |---|---|
//! | format JSON, compute the diff and find secrets | [`governance::difference`] |
//! | fold or omit unchanged rows | `entries` |
//! | split into parts of limited rows and bytes, and split long lines | `parts` |
//! | highlight syntax and changes, reveal invisible characters, mask secrets | `syntax`, `segments`, `row_renderer` |
//! | find the foldable ranges | `folds` |
//! | limit concurrent rendering of large payloads | `concurrency` |

mod drawer;
mod entries;
mod folds;
mod parts;
mod reading;
mod segments;
mod shown;
mod since;
mod syntax;
mod turns;
mod view;

pub use reading::{Reading, View};
pub use shown::Shown;
pub use since::{SinceCard, SinceShown};
pub use turns::{Turn, shared};
pub use view::PayloadCard;
