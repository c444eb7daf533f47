// SPDX-License-Identifier: Apache-2.0
// Makes the theme's search work on a file: URL, where a page may neither fetch the index nor start
// a worker from a file. hooks.py wraps both in scripts, and sets braidSearchWorker before this one.
/* global document, location, window */
if (location.protocol === "file:") {
  const indexUrl = new URL("search_index.js", document.currentScript.src);
  const workerUrl = URL.createObjectURL(
    new Blob([window.braidSearchWorker], { type: "text/javascript" }));
  window.Worker = class extends window.Worker {
    constructor() {
      super(workerUrl);
    }
  };
  // Version 8 of the theme asks for this. Later versions load search_index.js themselves.
  window.__search = {
    get index() {
      return new Promise((resolve) => {
        const script = document.createElement("script");
        script.src = indexUrl;
        script.onload = () => resolve(window.__index);
        document.head.append(script);
      });
    },
  };
}
