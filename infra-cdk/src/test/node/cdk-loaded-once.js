// The CDK's command line, loaded once for many commands: loading and compiling it is half of what a command costs.
// Each line of standard input is one command's arguments as JSON. Its output ends with a line "exit status N".
const { createInterface } = require("node:readline");
const { exec } = require("../../../node_modules/aws-cdk/lib");

createInterface({ input: process.stdin })
  .on("line", async (line) => {
    const status = await exec(JSON.parse(line)).catch((error) => {
      for (let cause = error; cause; cause = cause.cause) console.log(cause.message);
      return 1;
    });
    console.log(`\nexit status ${typeof status === "number" ? status : 0}`);
  })
  .on("close", () => process.exit());
