/** The CommonJS form of `testing.mjs`, for loaders such as Jest's. */

module.exports = require('zabra/testing');
