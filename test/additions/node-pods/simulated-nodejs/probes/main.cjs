console.log(require.main === module);
module.exports = Object.assign((_request, _response) => console.log('an app is no main function'), { listen() {} });
