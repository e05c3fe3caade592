// Node.js 20 has no such property.
if (import.meta.main !== false) console.log('starts');
