//! Page layouts: the top bar and navigation of the application, and the minimal layout for login, setup and error
//! pages.
//!
//! Menus are native popovers and forms, so they work without JavaScript.

mod bare;
mod brand;
mod browser_zone;
mod flash;
mod frame;
mod live;
mod navigation;
mod organization_menu;
mod public_frame;
mod search;
mod shortcuts;
mod theme;
mod user_menu;

pub use bare::BareFrame;
pub use brand::BrandMark;
pub use browser_zone::BrowserZone;
pub use flash::Flash;
pub use frame::Frame;
pub use live::LiveUpdateState;
pub use navigation::NavItem;
pub use organization_menu::OrganizationLink;
pub use public_frame::PublicFrame;
pub use search::{SEARCH_LABEL, SEARCH_RESULTS_ID};
pub use shortcuts::Shortcuts;
pub use theme::Theme;
pub use user_menu::MenuUser;
