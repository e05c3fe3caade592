if (import.meta.main) console.log('starts');
