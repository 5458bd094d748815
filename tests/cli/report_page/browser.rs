//! Opens pages in headless Chromium.

use crate::support::tools;
use std::path::Path;
use std::process::Command;

pub struct Browser(&'static str);

impl Browser {
    /// None, with a message that the test is skipped, if no browser is installed.
    pub fn find() -> Option<Browser> {
        let browsers = ["chromium", "chromium-browser", "google-chrome"];
        let found = browsers.into_iter().find(|name| {
            let tried = Command::new(name).arg("--version").output();
            tried.is_ok_and(|output| output.status.success())
        });
        if found.is_none() {
            tools::missing(&browsers.join(" or "), "apt-get install chromium");
        }
        found.map(Browser)
    }

    fn open(&self, page: &Path, action: &str) -> Vec<u8> {
        let profile = page.with_file_name("profile");
        let output = Command::new(self.0)
            .args(["--headless=new", "--no-sandbox", "--disable-gpu", action])
            .args(["--no-pdf-header-footer", "--virtual-time-budget=3000"])
            .arg(format!("--user-data-dir={}", profile.display()))
            .arg(format!("file://{}", page.display()))
            .output();
        output.expect("starts").stdout
    }

    /// The page after its script has run.
    pub fn dom(&self, page: &Path) -> String {
        String::from_utf8_lossy(&self.open(page, "--dump-dom")).into_owned()
    }

    /// The width and height in points of each sheet that the page prints on.
    pub fn sheets(&self, page: &Path) -> Vec<[f64; 2]> {
        let pdf = page.with_extension("pdf");
        self.open(page, &format!("--print-to-pdf={}", pdf.display()));
        let pdf = std::fs::read(pdf).expect("printed");
        let size = |rest: &str| {
            let mut numbers = rest.split([' ', ']']).map(|n| n.parse().expect("a size"));
            [(); 2].map(|()| numbers.next().expect("two numbers"))
        };
        let pdf = String::from_utf8_lossy(&pdf);
        pdf.split("/MediaBox [0 0 ").skip(1).map(size).collect()
    }
}
