using MiniKube.Integration.Tests.Answers;
using MiniKube.Integration.Tests.CommandLines;
using Xunit.Runner.InProc.SystemConsole;

if (TestRunner.HasStarted(args))
    return await ConsoleRunner.Run(args);

return await (args switch
{
    [MkClient.Argument] => MkClient.ServeAsync(),
    ["kubectl", .. var rest] => CompareLinesCommand.RunAsync(rest),
    _ => CompareCommand.RunAsync(args),
});
